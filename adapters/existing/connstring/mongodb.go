package connstring

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// MongoDBPort is the default port of MongoDB.
const MongoDBPort = 27017

// MongoDB is a parsed MongoDB connection string.
type MongoDB struct {
	Options   *options.ClientOptions
	Addresses []string // host:port
	Database  string
}

var (
	mongoURL    = regexp.MustCompile(`^(mongodb(?:\+srv)?://)(?:(.*)@)?([^/?@]*)(?:/([^?]*))?(\?.*)?$`)
	mongoCAFile = regexp.MustCompile(`(?i).*[?&;](?:tlsCAFile|sslCertificateAuthorityFile)=([^&;]+)`)
	mongoSecret = regexp.MustCompile(`(?i)[?&;](\w*password=|authMechanismProperties=[^&;]*AWS_SESSION_TOKEN)`)
)

// IsMongoDB reports whether text is a mongodb:// or mongodb+srv:// URL.
func IsMongoDB(text string) bool { return mongoURL.MatchString(text) }

// ParseMongoDB parses a URL such as mongodb://USER@HOST:27017,HOST/DATABASE?replicaSet=NAME. For
// mongodb+srv://, it looks up the hosts in DNS.
func ParseMongoDB(text string) (MongoDB, error) {
	m := mongoURL.FindStringSubmatch(text)
	if m == nil {
		return MongoDB{}, errors.New("invalid MongoDB URL: want mongodb://HOST:PORT/DATABASE")
	}
	scheme, user, hosts, database, query := m[1], m[2], m[3], m[4], m[5]
	if strings.Contains(user, ":") || mongoSecret.MatchString(query) {
		return MongoDB{}, passwordError("NINES_MONGODB_PASSWORD")
	}
	if user != "" {
		if strings.Contains(query, "SCRAM") || strings.Contains(query, "PLAIN") {
			user += ":placeholder" // the parser requires a password for SCRAM and PLAIN
		}
		user += "@"
	}
	o := options.Client().ApplyURI(scheme + user + hosts + "/" + database + query)
	if err := o.Validate(); err != nil {
		return MongoDB{}, fmt.Errorf("invalid MongoDB URL: %s", strings.TrimPrefix(err.Error(), "error parsing uri: "))
	}
	if m := mongoCAFile.FindStringSubmatch(query); m != nil && o.TLSConfig != nil {
		file, _ := url.QueryUnescape(m[1]) // the library has checked it
		var err error
		if o.TLSConfig.RootCAs, err = Rooted(file); err != nil {
			return MongoDB{}, fmt.Errorf("tlsCAFile: %w", err)
		}
	}
	if o.Auth != nil {
		o.Auth.Password, o.Auth.PasswordSet = "", false
	}
	parsed := MongoDB{Options: o}
	parsed.Database, _ = url.PathUnescape(database) // the library has checked it
	for _, address := range o.Hosts {
		if _, _, err := net.SplitHostPort(address); err != nil && !strings.HasSuffix(address, ".sock") {
			address += ":" + strconv.Itoa(MongoDBPort)
		}
		parsed.Addresses = append(parsed.Addresses, address)
	}
	if scheme == "mongodb+srv://" { // DNS order varies, but every nines process must give the nodes the same names
		slices.Sort(parsed.Addresses)
	}
	return parsed, nil
}
