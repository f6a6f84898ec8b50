package connstring

import (
	"errors"
	"net/url"
	"strings"
)

// IsAMQP reports whether text is an AMQP URL.
func IsAMQP(text string) bool {
	return strings.HasPrefix(text, "amqp://") || strings.HasPrefix(text, "amqps://")
}

// AMQPAddress validates an AMQP URL, and returns its host with the port, if it has one.
func AMQPAddress(text string) (string, error) {
	const want = "want amqp://USER@HOST:PORT/VHOST"
	switch u, err := url.Parse(text); {
	case err != nil || u.Hostname() == "" || u.Fragment != "" || strings.Contains(u.EscapedPath(), "@"): // err would quote the password
		return "", errors.New("invalid address: " + want + ", with special characters percent-encoded")
	case strings.Contains(u.User.String(), ":"):
		return "", passwordError("NINES_AMQP_PASSWORD")
	case u.RawQuery != "":
		return "", errors.New("the parameters of an AMQP URL are not supported: " + want + ", and certificates in NINES_AMQP_CACERT, NINES_AMQP_CERT and NINES_AMQP_KEY")
	case u.Port() == "":
		return u.Hostname(), nil
	default:
		return u.Host, nil
	}
}
