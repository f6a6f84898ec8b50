package mysqlclient

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
	"nines/adapters/server/wire"
)

// addressOf returns the host:port or socket of a node of an existing cluster. If neither the endpoint nor a system file
// has a port, it must not lead to another server than the mysql command reaches with the same host.
func addressOf(at host.Place, cfg connstring.MySQL, c wire.Config) (string, error) {
	if cfg.Net == "unix" {
		return at.Client, nil
	}
	address := c.Address(at, connstring.MySQLPort)
	bare := address != at.Client && c.Port == 0
	if !bare && !slices.Contains(cfg.Portless, address) {
		return address, nil
	}
	get := c.Existing.Getenv
	name, port, _ := net.SplitHostPort(address)
	if socket := get("MYSQL_UNIX_PORT"); socket != "" && name == "localhost" {
		return "", fmt.Errorf("with MYSQL_UNIX_PORT, the mysql command reaches localhost through a socket: "+
			"add a port to the address, or use USER@unix(%s)/DATABASE", socket)
	}
	port = cmp.Or(get("MYSQL_TCP_PORT"), port)
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", fmt.Errorf("MYSQL_TCP_PORT: %q: want a port number", port)
	}
	files := []string{"/etc/my.cnf", "/etc/mysql/my.cnf"}
	if dir := get("MYSQL_HOME"); dir != "" {
		files = append(files, filepath.Join(dir, "my.cnf"))
	}
	if home := get("HOME"); home != "" {
		files = append(files, filepath.Join(home, ".my.cnf"))
	}
	// Which files and groups count depends on the build of that command, so their port is only a reason to ask.
	if file, other := optionPort(files, 0); other != "" && other != port {
		return "", fmt.Errorf("%s sets the port %s for the mysql command, and nines does not apply option files: "+
			"add the port to the address, as in %s", file, other, net.JoinHostPort(name, other))
	}
	return net.JoinHostPort(name, port), nil
}

// optionPort returns the last port that option files set for clients, and the file that does.
func optionPort(files []string, depth int) (file, port string) {
	const maxDepth = 10 // files may include each other
	for _, path := range files {
		text, _ := os.ReadFile(path) // the mysql command skips an unreadable file too
		forClients := false
		for line := range strings.Lines(string(text)) {
			line, _, _ = strings.Cut(line, "#")
			line = strings.TrimSpace(line)
			var included []string
			if dir, ok := strings.CutPrefix(line, "!includedir"); ok {
				included, _ = filepath.Glob(filepath.Join(strings.TrimSpace(dir), "*.cnf"))
			} else if one, ok := strings.CutPrefix(line, "!include"); ok {
				included = []string{strings.TrimSpace(one)}
			}
			switch name, value, _ := strings.Cut(line, "="); {
			case included != nil && depth < maxDepth:
				if f, p := optionPort(included, depth+1); p != "" {
					file, port = f, p
				}
			case strings.HasPrefix(line, "["):
				forClients = slices.Contains([]string{"[client]", "[mysql]", "[client-server]", "[client-mariadb]", "[mariadb-client]"}, strings.ToLower(line))
			case forClients && strings.TrimSpace(name) == "port":
				file, port = path, strings.Trim(value, " \t'\"")
			}
		}
	}
	return file, port
}
