package native

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

var (
	// address matches a URL, an IP address, or a host with a port.
	address = regexp.MustCompile(`://` +
		`|(^|[^\w./-])\d{1,3}(\.\d{1,3}){3}($|[^\w.-])` +
		`|\[[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*\]` +
		`|(^|[\s,=@"'])[A-Za-z][A-Za-z0-9.-]*:\d{4,5}($|[\s,;:/"'])`)
	// outerPath captures a path that leaves the node's directory.
	outerPath = regexp.MustCompile(`(?:^|[\s,;:=@"'(\[])((?:/\w|/\.|\.\./|~/)[^\s,;:="')\]*]*)`)
	// ownDevice matches the devices that each node has for itself.
	ownDevice = regexp.MustCompile(`^/dev/(\./)?(null|u?random|stdout|stderr)$`)
)

// These patterns apply to the folded names of every product's options.
const (
	// textOptions are printed or compared. A server neither opens nor contacts their values.
	textOptions patterns = `*format *line_prefix *title_template *application_name *comment *description *banner
		tags *.tags *_tags *labels server_metadata cors *.cors *_cors *allow*_origins *vhost_pattern`
	// searchPaths are directories from which a server loads code. It skips those that are missing.
	searchPaths patterns = `*library_path *library.path *extension_control_path`
	// inputOptions name code or data that a server only reads.
	inputOptions patterns = `*library *libraries *plugin_dir *plugins_dir *plugin_path *module_path *module_dir *classpath *class_path
		*dictionary *dictionary_file *dictpath *stopword* *timezoneinfo lc_messages_dir language character_sets_dir secure_file_priv
		_cp _p _javaagent _agentpath _xbootclasspath* _xx:sharedarchivefile`
)

// pointsOutside reports whether an option could make a server contact or change something outside the node, or
// needs a file that this machine lacks.
func pointsOutside(name, value string) bool {
	switch name = fold(name); {
	case namesAddress(name, value):
		return true
	case textOptions.match(name) || searchPaths.match(name):
		return false
	case inputOptions.match(name):
		return slices.ContainsFunc(outerPaths(value), isMissing)
	}
	return len(outerPaths(value)) > 0
}

func namesAddress(name, value string) bool {
	return !textOptions.match(fold(name)) && address.MatchString(value)
}

func outerPaths(value string) (paths []string) {
	for _, m := range outerPath.FindAllStringSubmatch(value, -1) {
		if !ownDevice.MatchString(m[1]) {
			paths = append(paths, m[1])
		}
	}
	return paths
}

// isMissing reports whether a node would not find a file or a library. It starts in an empty directory, so that is
// true of every relative path.
func isMissing(path string) bool {
	return !strings.HasPrefix(path, "/") || !exists(path) && !exists(path+".so")
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// isDataFile reports whether an absolute path names a file that is not a program.
func isDataFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && strings.HasPrefix(path, "/") && info.Mode().IsRegular() && info.Mode()&0o111 == 0
}
