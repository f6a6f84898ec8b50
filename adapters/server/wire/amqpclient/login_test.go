package amqpclient

import (
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/wire"
)

func TestLogin(t *testing.T) {
	env := map[string]string{"NINES_AMQP_USER": "env", "NINES_AMQP_PASSWORD": "secret"}
	c, err := New(wire.Config{Existing: &wire.Existing{TLS: true, Getenv: func(name string) string { return env[name] }}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for url, want := range map[string]string{
		"": "mq:5671 env secret ", "amqps://app@mq/%2F": "mq:5671 app secret /", "amqps://mq/a%2Fb": "mq:5671 env secret a/b",
	} {
		if l := c.loginTo(host.Place{Client: "mq", ConnString: url}); strings.Join([]string{l.address, l.user, l.password, l.vhost}, " ") != want {
			t.Errorf("%s: got %+v, want %s", url, l, want)
		}
	}
}
