package redact

import (
	"regexp"
	"slices"
	"strings"
)

// secretSuffixes end the names of secrets, in lower case and without separators. A name that
// continues after one, such as password-file or token-ttl, is a setting about a secret.
var secretSuffixes = []string{
	"password", "passwd", "passphrase", "secret", "token", "credential", "authorization",
	"apikey", "accesskey", "secretkey", "privatekey", "accountkey", "authkey", "encryptionkey", "licensekey", "keydata",
	"requirepass", "masterauth", "sshpass", "keyfilepass", "storepass",
}

// secretWords are too short to be recognized as suffixes: they must be the last word of a name.
var secretWords = []string{"pass", "pw", "pwd", "auth", "jwt", "cookie"}

// queryNames are secret only as query parameters of a URL.
var queryNames = []string{"key", "sig", "signature", "code", "session", "sessionid"}

// publicSuffixes end names that look secret and are not.
var publicSuffixes = []string{"nopassword", "clustertoken", "certauth", "fencingtoken"}

// isSecretName reports whether a variable, flag, key or header with this lower-case name holds a secret.
func isSecretName(name string) bool {
	joined := strings.Map(func(r rune) rune {
		if strings.ContainsRune("-_.", r) {
			return -1
		}
		return r
	}, name)
	ends := func(suffix string) bool { return strings.HasSuffix(joined, suffix) }
	return (slices.ContainsFunc(secretSuffixes, ends) || slices.Contains(secretWords, lastWord(name))) && !slices.ContainsFunc(publicSuffixes, ends)
}

func lastWord(name string) string { return name[strings.LastIndexAny(name, "-_.")+1:] }

// notSecret matches values that stand where a secret could: switches, names of authentication
// methods, references to variables and nodes, templates, the metavariables of help texts, and masks.
var notSecret = regexp.MustCompile(`^(?:(?i:true|false|yes|no|on|off|none|null|enabled|disabled|required|optional|always|never|auto|simple|jwt,.*|trust|md5|scram-sha-256)` +
	`|[{[]|\{\{.*|\$(?:[A-Z_][A-Z0-9_]*|\d|\{\w+\}|\(.*)|\{[a-z][a-z0-9()-]*(?:\.address)?\}|(?:USER:)?PASSWORD|VALUE|` + Mask + `(?:_\d+)?)$`)

// A syntax says how a client's flag carries a secret.
type syntax int

const (
	wholeValue   syntax = iota + 1 // -a SECRET
	attachedOnly                   // -pSECRET; -p alone prompts
	afterColon                     // -u USER:SECRET
)

// shortFlags are the flags of a client program whose names do not say that they take a secret.
func shortFlags(program string) map[string]syntax {
	switch program {
	case "redis-cli", "valkey-cli", "keydb-cli", "redis-benchmark", "valkey-benchmark":
		return map[string]syntax{"-a": wholeValue}
	case "curl":
		return map[string]syntax{"-u": afterColon, "-U": afterColon, "-b": wholeValue}
	case "mysql", "mysqladmin", "mysqldump", "mysqlsh", "mariadb", "mariadb-admin", "mariadb-dump":
		return map[string]syntax{"-p": attachedOnly}
	case "mongo", "mongosh", "cqlsh", "sshpass", "rabbitmqadmin", "login":
		return map[string]syntax{"-p": wholeValue}
	case "ipmitool", "sqlcmd", "mosquitto_pub", "mosquitto_sub":
		return map[string]syntax{"-P": wholeValue}
	case "nodetool":
		return map[string]syntax{"-pw": wholeValue}
	case "ssh", "psql", "kubectl", "docker": // a -p, -a or -u after these no longer belongs to an earlier client
		return map[string]syntax{}
	}
	return nil
}
