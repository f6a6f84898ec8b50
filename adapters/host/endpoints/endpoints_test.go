package endpoints_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/adapters/host/endpoints"
	"nines/testbed/support/golden"
)

// A text without a wanted result must be refused, without repeating the secret in it.
func TestParse(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ text, want string }{
		{text: "http://127.0.0.1:2379,http://127.0.0.1:22379/", want: "n1=127.0.0.1:2379 n2=127.0.0.1:22379 false"},
		{text: "127.0.0.1", want: "n1=127.0.0.1 false"},
		{text: "a=https://[::1]:1, b-0=https://localhost", want: "a=[::1]:1 b-0=localhost true"},
		{text: "http://root:secret@127.0.0.1:2379"},
		{text: "http://root:sec%ret@127.0.0.1:2379"},
		{text: "https://127.0.0.1:1,127.0.0.1:2"},
		{text: "rediss://127.0.0.1:1,rediss://127.0.0.1:2", want: "n1=127.0.0.1:1 n2=127.0.0.1:2 true"},
		{text: "127.0.0.1:1,127.0.0.1:1"},
		{text: "ftp://127.0.0.1"},
		{text: "http://127.0.0.1/health"},
		{text: "$(reboot)=127.0.0.1"},
		{text: ""},
		{text: "host=127.0.0.1:1, service=127.0.0.1:2", want: "host=127.0.0.1:1 service=127.0.0.1:2 false"},
		{text: "postgresql://app@127.0.0.1:1/shop", want: "n1=127.0.0.1:1 false"},
		{text: "postgres://127.0.0.1:1,[::1]:2/shop?target_session_attrs=read-write", want: "n1=127.0.0.1:1 n2=[::1]:2 false"},
		{text: "a=postgresql://127.0.0.1:1/shop, b=postgresql://127.0.0.1:2/shop?sslmode=require", want: "a=127.0.0.1:1 b=127.0.0.1:2 false"},
		{text: "postgresql:///shop?host=127.0.0.1,127.0.0.2&port=1", want: "n1=127.0.0.1:1 n2=127.0.0.2:1 false"},
		{text: "host=127.0.0.1,127.0.0.2 port = 1,2 options='-c password=x'", want: "n1=127.0.0.1:1 n2=127.0.0.2:2 false"},
		{text: "port=1 host=/run/postgresql", want: "n1=/run/postgresql:1 false"},
		{text: "a=postgresql://127.0.0.1:1,127.0.0.1:2"},
		{text: "postgresql://app:secret@127.0.0.1/shop"},
		{text: "postgresql://app:sec,r=et@127.0.0.1/shop"},
		{text: "postgresql://app:sec/ret@127.0.0.1/shop"},
		{text: "postgresql://127.0.0.1/shop?pass%77ord=secret"},
		{text: "host=127.0.0.1 password = 'sec ret'"},
		{text: "host=127.0.0.1 sslmode=maybe"},
		{text: "redis://127.0.0.1/0", want: "n1=127.0.0.1:6379 false"},
		{text: "valkeys://app@127.0.0.1:1/2?skip_verify=true,valkeys://app@127.0.0.1:2/2", want: "n1=127.0.0.1:1 n2=127.0.0.1:2 true"},
		{text: "redis://127.0.0.1:1?master_name=main", want: "n1=127.0.0.1:1 false"},
		{text: "redis://:secret@127.0.0.1/0"},
		{text: "redis://127.0.0.1/0?password=secret"},
		{text: "redis://127.0.0.1/shop"},
		{text: "redis+sentinel://127.0.0.1/main"},
		{text: "mysql://app@127.0.0.1,[::1]:2/shop?ssl-mode=REQUIRED&charset=utf8mb4,utf8", want: "n1=127.0.0.1:3306 n2=[::1]:2 false"},
		{text: "a=mariadb://127.0.0.1:1, b=mariadb://127.0.0.1:2/shop", want: "a=127.0.0.1:1 b=127.0.0.1:2 false"},
		{text: "app@tcp(127.0.0.1)/shop?charset=utf8mb4,utf8,b=app@tcp(127.0.0.2:2)", want: "n1=127.0.0.1:3306 b=127.0.0.2:2 false"},
		{text: "app@unix(/run/mysqld/mysqld.sock)/shop", want: "n1=/run/mysqld/mysqld.sock false"},
		{text: "mysql://app:secret@127.0.0.1/shop"},
		{text: "mysql://app:sec/r,et@127.0.0.1/shop"},
		{text: "mysql://127.0.0.1/shop?password=secret"},
		{text: "app:sec/ret@tcp(127.0.0.1)/shop"},
		{text: "mysql://127.0.0.1/shop?ssl-mode=maybe"},
		{text: "mysql://127.0.0.1/shop?strict=true"},
		{text: "mysql://127.0.0.1:port/shop"},
		{text: "mongodb://app@127.0.0.1,[::1]:2/shop?replicaSet=rs&authMechanism=SCRAM-SHA-256", want: "n1=127.0.0.1:27017 n2=[::1]:2 false"},
		{text: "mongodb://127.0.0.1:1?compressors=zstd,snappy", want: "n1=127.0.0.1:1 false"},
		{text: "mongodb://app:sec/r,et@127.0.0.1"},
		{text: "mongodb://127.0.0.1/?tlsCertificateKeyFilePassword=secret"},
		{text: "mongodb://127.0.0.1/?journal=maybe"},
		{text: "http://127.0.0.1/?token=secret"},
	} {
		s, err := endpoints.Parse(c.text)
		got := ""
		if err == nil {
			for _, p := range s.Places() {
				got += p.Name + "=" + p.Client + " "
			}
			got += fmt.Sprint(s.TLS)
		}
		if got != c.want || err != nil && strings.Contains(err.Error(), "sec") {
			t.Errorf("%q: %q, %v; want %q", c.text, got, err, c.want)
		}
		if c.want == "" {
			messages.Error(t, c.text, err)
		}
	}
}

// FuzzParse checks that a list that is accepted has nodes with valid names and addresses.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"a=127.0.0.1:1,127.0.0.2", "postgresql://u@a:1,b:2/d?sslmode=disable", "host=a,b port='1'", "rediss://u@a/1", "mysql://u@a,b/d?ssl-mode=required", "u@tcp(a)/d", "mongodb://a,b/?w=1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "+srv") { // it would query DNS
			return
		}
		s, err := endpoints.Parse(text)
		if err != nil {
			return
		}
		for _, p := range s.Places() {
			if p.Name == "" || p.Client == "" || strings.ContainsAny(p.Name, " /$") {
				t.Errorf("%q: node %q at %q", text, p.Name, p.Client)
			}
		}
	})
}
