package refusal

import "regexp"

// A Protocol holds the refusals of one wire protocol, and the names of its client's settings.
type Protocol struct {
	// Prefix starts the names of the TLS variables. It is "" for PostgreSQL, which has other names.
	Prefix string
	// Port is the default port.
	Port string
	// Container is true if the first request creates a table or a collection.
	Container bool
	// Broker is true if the client knows whether it may have created something, and removes only that.
	Broker bool

	ca     string // the variable that names the certificate authority
	scheme string // the URL scheme that turns TLS on; "" if a certificate variable does
	// greeting is a harmless request that a server answers before a login. It is "" if the protocol
	// negotiates TLS itself, so that its errors need no diagnosis.
	greeting string
	busy     *regexp.Regexp // if not nil, the transient errors that may come with a refusal of a fallback
	rules    []rule

	tlsVersions string // the versions that the client offers, if the user can choose them
}

// Lookup returns the protocol of a built-in system, or the one that a system file names. It returns nil
// for any other name.
func Lookup(name string) *Protocol { return protocols[name] }

var protocols = map[string]*Protocol{
	"redis-cluster": redis("REDISCLI_AUTH"), "valkey-cluster": redis("VALKEYCLI_AUTH or REDISCLI_AUTH"),
	"etcd": etcd, "redis": redis("REDISCLI_AUTH"), "valkey": redis("VALKEYCLI_AUTH or REDISCLI_AUTH"), "patroni": postgres, "postgres": postgres,
	"mysql": mysql, "mariadb": mysql, "galera": mysql, "mongodb": mongodb, "nats": nats, "zookeeper": zookeeper, "http": HTTP,
	"amqp": amqp, "rabbitmq": amqp,
}

func (p *Protocol) setClientCert() string {
	names := p.Prefix + "CERT and " + p.Prefix + "KEY"
	if p.Prefix == "" {
		names = "PGSSLCERT and PGSSLKEY"
	}
	return "set " + names + " to a client certificate that the server trusts, and its key"
}

func (p *Protocol) useTLS() string {
	if p.scheme == "" {
		return "set " + p.ca + " to the server's certificate authority, or add tls=true to the connection string"
	}
	return "start the address with " + p.scheme
}

func (p *Protocol) usePlainText() string {
	const otherPort = "use the server's TLS port, or "
	switch {
	case p.Prefix == "":
		return "turn TLS on in the server, or set PGSSLMODE or the connection string's sslmode to prefer"
	case p.scheme == "":
		return otherPort + "unset " + p.ca + ", " + p.Prefix + "CERT and " + p.Prefix + "KEY, and remove tls from the connection string"
	}
	return otherPort + "replace " + p.scheme + " by " + plainSchemes[p.scheme] + " and unset " + p.ca + ", " + p.Prefix + "CERT and " + p.Prefix + "KEY"
}

// plainSchemes describes the address without TLS for each scheme with TLS.
var plainSchemes = map[string]string{"https://": "http://", "rediss://": "redis://", "tls://": "a plain HOST:PORT", "amqps://": "amqp://"}

// HTTP is the protocol of --http and of the system files that name it.
var HTTP = &Protocol{
	Prefix: "NINES_HTTP_", Port: "80", ca: "NINES_HTTP_CACERT", scheme: "https://", greeting: "OPTIONS * HTTP/1.0\r\n\r\n",
	rules: []rule{
		when(`^status 401\b`, "set NINES_HTTP_AUTHORIZATION to a valid Authorization header, such as 'Bearer TOKEN'"),
		{regexp.MustCompile(`^status 403\b`), "set NINES_HTTP_AUTHORIZATION to the Authorization header of a user who may send this request", true},
	},
}

var etcd = &Protocol{
	Prefix: "ETCDCTL_", Port: "2379", ca: "ETCDCTL_CACERT", scheme: "https://",
	greeting: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00", // the HTTP/2 preface, with empty settings
	rules: []rule{
		when(`etcdserver: (user name is empty|authentication failed)`, "set ETCDCTL_USER to a valid USER:PASSWORD"),
		denied(`etcdserver: permission denied`, "give the user in ETCDCTL_USER a role with readwrite permission on the prefix nines/"),
	},
}

const sentinelRules = "give the Sentinel's user the ACL rules +sentinel|masters +sentinel|master +sentinel|get-master-addr-by-name +sentinel|replicas"

func redis(password string) *Protocol {
	return &Protocol{
		Prefix: "NINES_REDIS_", Port: "6379", ca: "NINES_REDIS_CACERT", scheme: "rediss://", greeting: "PING\r\n",
		rules: []rule{
			when(`\b(NOAUTH|WRONGPASS)\b|ERR invalid (username-)?password`,
				"set "+password+" to the password, and NINES_REDIS_USER unless the user is default (for a Sentinel's own password, NINES_REDIS_SENTINEL_AUTH)"),
			when(`without any password configured|but no password is set`, "unset "+password),
			when(`DENIED \w+ is running in protected mode`, "give the server a password, and set "+password+" to it"),
			when(`DB index is out of range`, "name an existing database in the URL"),
			{regexp.MustCompile(`\bNOPERM\b.*'sentinel\b`), sentinelRules, true},
			denied(`\bNOPERM\b`, "allow the user in NINES_REDIS_USER to run GET, SET, DEL and EXISTS on nines/*"),
		},
	}
}

var postgres = &Protocol{
	Port: "5432", Container: true, ca: "PGSSLROOTCERT",
	tlsVersions: "a TLS version from ssl_min_protocol_version (1.2 by default) to ssl_max_protocol_version",
	busy:        regexp.MustCompile(`SQLSTATE (53300|57P03)`), // too_many_connections, cannot_connect_now
	rules: []rule{
		when(`requires a valid client certificate|certificate authentication failed`, new(Protocol).setClientCert()),
		when(`pg_hba\.conf.*(no encryption|SSL off)|FATAL: SSL required`, "set PGSSLMODE=require if the server requires TLS, or allow this host, PGUSER and PGDATABASE in pg_hba.conf"),
		when(`pg_hba\.conf`, "allow this host, PGUSER and PGDATABASE in pg_hba.conf"),
		{regexp.MustCompile(`permission denied for function`), "grant PGUSER the EXECUTE privilege on it", true}, // a read-only watch needs it too
		when(`SQLSTATE 28(P01|000)|FATAL: (\w+ authentication failed|no such user)`, "set PGUSER and PGPASSWORD to a valid user and password"),
		when(`SQLSTATE 3D000|FATAL: no such database`, "set PGDATABASE to an existing database, or name one in the connection string"),
		when(`permission denied for database`, "grant PGUSER the CONNECT privilege, or set PGDATABASE to another database"),
		when(`(sslcertmode|require_auth) check failed|channel[ _]binding.* require`, "change the server's authentication, or relax that parameter"),
		when(`verify certificate: sslcrl`, "replace the server's certificate, or update the revocation lists in sslcrl, sslcrldir or ~/.postgresql/root.crl"),
		when(`FATAL: (unrecognized configuration|invalid value for|unsupported startup) parameter`, "correct it in the connection string, the service file or PGOPTIONS"),
		denied(`SQLSTATE 42501`, "grant PGUSER that privilege"),
	},
}

var mysql = &Protocol{
	Prefix: "NINES_MYSQL_", Port: "3306", Container: true, ca: "NINES_MYSQL_CACERT",
	rules: []rule{
		// MariaDB also sends 1045 if the connection lacks the TLS or the certificate that the account requires.
		when(`Error (1045|1698)\b`, "set NINES_MYSQL_USER and MYSQL_PWD to a valid user and password; "+
			"if the account requires TLS or a client certificate, also set NINES_MYSQL_CACERT, NINES_MYSQL_CERT and NINES_MYSQL_KEY"),
		when(`Error 3159\b`, "set NINES_MYSQL_CACERT, and remove tls=false from the connection string"),
		when(`Error (1130|1820|1862|3118|4151)\b`, "set NINES_MYSQL_USER to an account that is not locked or expired, and may connect from this host"),
		when(`Error (1044|1049)\b`, "set NINES_MYSQL_DATABASE, or the database in the connection string, to one in which the user has privileges"),
		when(`Error 1046\b`, "or set NINES_MYSQL_DATABASE"), // the client's error names the other way
		denied(`Error (1142|1143)\b`, "grant the user CREATE, DROP, SELECT, INSERT and UPDATE in the database"),
	},
}

var mongodb = &Protocol{
	Prefix: "NINES_MONGODB_", Port: "27017", Container: true, ca: "NINES_MONGODB_CACERT",
	greeting: "\x37\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00\x00\x00\x00\x00\x00" + // the header of an OP_MSG
		"\x22\x00\x00\x00\x10isMaster\x00\x01\x00\x00\x00\x02$db\x00\x06\x00\x00\x00admin\x00\x00",
	rules: []rule{
		when(`\(AuthenticationFailed\)|requires authentication|\(AtlasError\) bad auth`,
			"set NINES_MONGODB_USER and NINES_MONGODB_PASSWORD to a valid user and password, and authSource in the connection string to the user's database"),
		denied(`\(Unauthorized\)|not authorized on|user is not allowed to do action`, "grant the user in NINES_MONGODB_USER the role readWrite on the database"),
	},
}

// amqpPermissions ends with a command, so that it can be copied.
const amqpPermissions = "the user needs configure and read on ^nines_, and write on amq.default: use --read-only, add those to its permissions, " +
	`or replace them, if only nines has this user, with: rabbitmqctl set_permissions -p {scope} {user} '^nines_' '^amq\.default$' '^nines_'`

var amqp = &Protocol{
	Prefix: "NINES_AMQP_", Port: "5672", Broker: true, ca: "NINES_AMQP_CACERT", scheme: "amqps://", greeting: "AMQP\x00\x00\x09\x01",
	busy: regexp.MustCompile(`connection limit|reached the maximum allowed`), // the latter is about channels
	rules: []rule{
		when(`username or password not allowed|Login was refused`, "set NINES_AMQP_USER and NINES_AMQP_PASSWORD to a valid user and password"),
		when(`access to vhost .* refused for user`, "set NINES_AMQP_VHOST, or the path of the URL, to a virtual host that the user may access; there "+amqpPermissions),
		when(`no access to this vhost|NOT_ALLOWED`, "set NINES_AMQP_VHOST, or the path of the URL, to a virtual host that the user may access"),
		when(`queue limit`, "nines needs one queue: raise that limit, use another virtual host, or use --read-only"),
		{regexp.MustCompile(`ACCESS_REFUSED`), amqpPermissions, true},
	},
}

// natsPermissions ends with the option of a user in the server's configuration, so that it can be copied.
const natsPermissions = "use --read-only, or allow the user these subjects too: " +
	`permissions: {publish: ["$JS.API.>", "$JS.ACK.>", "$KV.>", "nines.>"], subscribe: ["_INBOX.>"]}`

var nats = &Protocol{
	Prefix: "NATS_", Port: "4222", Broker: true, ca: "NATS_CA", scheme: "tls://",
	rules: []rule{
		when(`(?i)authorization violation|authentication (expired|revoked)`, "set NATS_USER and NATS_PASSWORD, NATS_CREDS or NATS_NKEY to valid credentials"),
		when(`(?i)jetstream not enabled`, "enable JetStream for the server and the account"),
		{regexp.MustCompile(`(?i)permissions violation`), natsPermissions, true},
		when(`maximum (number of streams|consumers limit) reached`, "nines needs one stream, and for messages one consumer: raise that limit, or use --read-only"),
		when(`insufficient storage`, "free some JetStream file storage in the account or the server, or use --read-only"),
		when(`applicable tiered limit|replicas > 1 not supported`, "nines creates one replica per endpoint: name as many endpoints as the account allows replicas, or use --read-only"),
		when(`subjects overlap`, "another stream would receive the data of nines: use another account, or use --read-only"),
	},
}

var zookeeper = &Protocol{
	Prefix: "NINES_ZOOKEEPER_", Port: "2181", ca: "NINES_ZOOKEEPER_CACERT", scheme: "tls://", greeting: "srvr",
	rules: []rule{
		when(`zk: client authentication failed|unknown error: -124`, "set NINES_ZOOKEEPER_AUTH to a valid USER:PASSWORD"), // -124: the server enforces authentication
		denied(`zk: not authenticated`, "set NINES_ZOOKEEPER_AUTH to the USER:PASSWORD of a user who may create and delete znodes below /"),
	},
}
