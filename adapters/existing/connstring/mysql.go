package connstring

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// MySQLPort is the default port of MySQL and MariaDB.
const MySQLPort = 3306

var (
	mysqlURL = regexp.MustCompile(`^(?:mysql|mariadb)://(?:(.*)@)?([^/?@]*)(?:/([^?]*))?(?:\?(.*))?$`)
	mysqlDSN = regexp.MustCompile(`^(?:.*@)?(?:tcp[46]?|unix)\(`)
)

// IsMySQL reports whether text is a mysql:// or mariadb:// URL, or a DSN of go-sql-driver/mysql.
func IsMySQL(text string) bool { return mysqlURL.MatchString(text) || mysqlDSN.MatchString(text) }

// MySQL is a parsed MySQL connection string.
type MySQL struct {
	*mysql.Config
	Addresses []string // the host:port or socket path of each server
	Portless  []string // those of the addresses whose port is the default, because a URL has none for them
	SSLMode   string   // a URL's ssl-mode, in capitals
}

// ParseMySQL parses a URL such as mysql://USER@HOST:3306,HOST/DATABASE?ssl-mode=REQUIRED, or a DSN such as
// USER@tcp(HOST:3306)/DATABASE.
func ParseMySQL(text string) (parsed MySQL, err error) {
	if m := mysqlURL.FindStringSubmatch(text); m != nil {
		if text, err = parsed.urlToDSN(m[1], m[2], m[3], m[4]); err != nil {
			return MySQL{}, err
		}
	}
	if at := strings.LastIndex(mysqlDSN.FindString(text), "@"); at >= 0 && strings.Contains(text[:at], ":") {
		return MySQL{}, passwordError("MYSQL_PWD")
	}
	if !strings.Contains(text[strings.LastIndex(text, ")")+1:], "/") {
		text = strings.Replace(text, ")", ")/", 1)
	}
	if parsed.Config, err = parseDSN(text); err != nil {
		return MySQL{}, fmt.Errorf("invalid MySQL connection string: %s", strings.TrimPrefix(err.Error(), "invalid DSN: "))
	}
	if _, has := parsed.Params["password"]; has || parsed.Passwd != "" {
		return MySQL{}, passwordError("MYSQL_PWD")
	}
	if parsed.Addresses == nil {
		parsed.Addresses = []string{parsed.Addr}
	}
	return parsed, nil
}

// parseDSN is mysql.ParseDSN, which panics on the parameter strict.
func parseDSN(text string) (cfg *mysql.Config, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	return mysql.ParseDSN(text)
}

// sslModes maps the values of the URL parameter ssl-mode to those of the DSN parameter tls.
var sslModes = map[string]string{
	"DISABLED": "false", "PREFERRED": "preferred", "REQUIRED": "skip-verify", "VERIFY_CA": "true", "VERIFY_IDENTITY": "true",
}

// urlToDSN translates the parts of a URL, for which the library has no parser. It records what a DSN cannot say.
func (m *MySQL) urlToDSN(user, hosts, database, query string) (dsn string, err error) {
	invalid := errors.New("invalid MySQL URL: want mysql://USER@HOST:PORT/DATABASE")
	for host := range strings.SplitSeq(hosts, ",") {
		u, err := url.Parse("//" + host)
		if err != nil || u.Hostname() == "" {
			return "", invalid
		}
		address := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), strconv.Itoa(MySQLPort)))
		if m.Addresses = append(m.Addresses, address); u.Port() == "" {
			m.Portless = append(m.Portless, address)
		}
	}
	params, err := url.ParseQuery(query)
	if err != nil {
		return "", invalid
	}
	if user, err = url.PathUnescape(user); err != nil {
		return "", invalid
	}
	for name := range params {
		switch strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name)) {
		case "sslmode":
			m.SSLMode = strings.ToUpper(params.Get(name))
			mode, known := sslModes[m.SSLMode]
			if !known {
				return "", fmt.Errorf("%s: want DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY", name)
			}
			params.Del(name)
			params.Set("tls", mode)
		case "sslca", "sslcert", "sslkey":
			return "", fmt.Errorf("%s is not supported: use NINES_MYSQL_CACERT, NINES_MYSQL_CERT and NINES_MYSQL_KEY", name)
		}
	}
	return fmt.Sprintf("%s@tcp(%s)/%s?%s", user, m.Addresses[0], database, strings.ReplaceAll(params.Encode(), "%2C", ",")), nil
}
