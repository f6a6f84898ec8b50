package redact

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v4"
)

// secretForms are sample texts in which each secret is marked with « and ».
var secretForms = []string{
	`postgresql://app:«pw»@db/shop`,
	`redis://:«p@ss/w:rd»@{leader.address}`,
	`nats://a:«one»@h1:4222,nats://b:«two»@h2:4222,nats://«token»@h3`,
	`--endpoints root:«pw»@127.0.0.1:2379`,
	`app:«pw»@tcp(db:3306)/shop`,
	`http://h:80/health?full=1&api_key=«k»&sig=«s%2F»#top`,
	`jdbc:postgresql://db/shop?user=app&password=«pw»&ssl=true`,
	`psql "host=db password=«pw» user=app"`,
	`psql "host=db password='«a b»'"`,
	`Server=db;Pwd=«p;w»;User Id=app`,
	`env PGPASSWORD=«pw» AWS_SECRET_ACCESS_KEY=«a/b+c=» REDISCLI_AUTH=«x» psql`,
	`sh -c 'MYSQL_PWD=«pw»; mysql'`,
	`ETCDCTL_USER=root:«pw» etcdctl`,
	`tool --password «pw» --token=«t» --client-secret "«a b»" -Dssl.keyStore.password=«j»`,
	`tool --password '«it'\''s»' x`,
	`tool --password «a\ b» x`,
	`tool --password '«never closed»`,
	`kubectl create secret generic s --from-literal=password=«pw»`,
	`redis-cli -h h -p 6379 -a «pw» ping`,
	`kubectl exec {leader} -- /usr/bin/valkey-cli -a '«p w»' ping`,
	`redis-cli AUTH default «pw»`,
	`redis-cli config set requirepass «pw»`,
	`redis-cli acl setuser app on '>«pw»'`,
	`curl -u app:«pw» -uapp:«pw» -su app:«pw» http://h`,
	`curl -H 'Authorization: Bearer «t»' -H "X-Api-Key: «k»" -H 'Cookie: «a=b; c=d»' http://h`,
	`curl -d '{"user":"app","password":"«p\"w»"}' http://h`,
	`etcdctl --user root:«pw» --user=root:«pw» get k`,
	`mysql -uroot -p«pw» -p'«p w»' -p«!x» -P3306`,
	`sshpass -p «pw» ssh -p 22 h`,
	`psql -c "alter role app password '«pw»'" -c "create user u identified by '«pw»'"`,
	`zkCli.sh addauth digest app:«pw»`,
	`run("redis-cli -a «pw»", heal="curl -H \"Authorization: Basic «dTpw»\" --token \"«a b»\" h")`,
	`faults=[{at: 1s, fault: 'run("tool --password ''«a b»''")'}]`,
	`systems[0].args=[--requirepass, «pw»]`,
	`["--requirepass","«pw»"]`,
	"args:\n  - --requirepass\n  - «pw»\n",
	`env: {PGPASSWORD: «pw», A: b}`,
	"port 1\nrequirepass «pw»\nmasterauth \"«p w»\"\nsentinel auth-pass main «pw»\nuser app on >«pw» ~*\n",
	"superuser:\n  username: app\n  password: «two words» # comment\n  token: '«t»'\n",
	"a:\n  password: |\n    «one\n    two»\n  b: c\n",
	"ssl_passphrase = '«pw»'\nprimary_conninfo = 'host=a password=«pw»'\n",
	"authorization { user: app, password: «pw» }",
	"authorization={user: app,\n  password: «pw» }\n",
	"> Authorization: Basic «dTpw»\r\n",
	"-----BEGIN EC PRIVATE KEY-----\n«AAAA\nBBBB»\n-----END EC PRIVATE KEY-----\n",
	`got «eyJhbGciOiJub25lIn0.eyJzdWIiOiJ4In0.c2ln» back`,
}

// marked returns two versions of an entry of secretForms: without the « » marks, and with the marked
// secrets masked.
func marked(form string) (text, masked string) {
	for i, part := range strings.Split(strings.ReplaceAll(form, "»", "«"), "«") {
		text += part
		if i%2 == 1 {
			part = Mask
		}
		masked += part
	}
	return text, masked
}

func TestTextMasksSecrets(t *testing.T) {
	for _, form := range secretForms {
		text, want := marked(form)
		if got := Text(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
		if got := Text(want); got != want {
			t.Errorf("masked twice, %s becomes %s", want, got)
		}
	}
}

func TestTextKeepsTheRest(t *testing.T) {
	for _, text := range []string{
		`postgresql://app@db:5432/shop?sslmode=require`,
		`http://h:8080/users/a@example.org`,
		`http://h/users?mail=a@example.org`,
		`ssh -p 22 root@h ls -a /tmp`,
		`mysql -p -h db`,
		`psql --no-password shop --password -h db`,
		`docker run --user 1000:1000 -p 80:80 etcd:v3@sha256:abc`,
		`etcd --initial-cluster-token t1 --auth-token simple --auth-token-ttl 5 --client-cert-auth=true --key-file k.pem`,
		`tool --password-file /run/pw --token "$TOKEN" PGPASSWORD=${PW} PWD=/tmp key=7`,
		`redis-cli ping >/dev/null`,
		`password authentication failed for user "app"`,
		`unknown flag --token, did you mean --time?`,
		`wrong password: connection closed`,
		`want NAME=VALUE, such as ETCDCTL_USER=USER:PASSWORD`,
		"password_encryption: scram-sha-256\nauth:\n  method: md5\n",
		`partition(leader -> rest)`,
	} {
		if got := Text(text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestArgs(t *testing.T) {
	got := Args([]string{"redis-cli", "-a", "a 'b", "--pass=c d", "PGPASSWORD=e f", "-H", "Authorization: Bearer g", "", "psql password=h user=i"})
	want := []string{"redis-cli", "-a", "REDACTED", "--pass=REDACTED", "PGPASSWORD=REDACTED", "-H", "Authorization: Bearer REDACTED", "", "psql password=REDACTED user=i"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestKnownValuesAreMaskedInOtherText(t *testing.T) {
	var parent, child Secrets
	hidden := parent.Hide(`a://u:p%40ss-1@h --token sesame --password "x\"y z" --secret ab; echo sesame`)
	if want := `a://u:REDACTED_1@h --token REDACTED_2 --password "REDACTED_3" --secret REDACTED_4; echo REDACTED_2`; hidden != want {
		t.Fatalf("got %s", hidden)
	}
	parent.LearnArgs([]string{"PGPASSWORD=from the environment"})
	if err := child.Decode(parent.Encode()); err != nil {
		t.Fatal(err)
	}
	got := child.Text(`bad p@ss-1, "sesame" in sesames, x"y z, --secret ab about from the environment`)
	if want := `bad REDACTED_1, "REDACTED_2" in sesames, REDACTED_3, --secret REDACTED_4 about REDACTED`; got != want {
		t.Errorf("got %s", got)
	}
}

func TestScenario(t *testing.T) {
	const plain = `description: opens with sesame
systems:
- system: redis
  selector: auth=sesame
  args: [--requirepass, "a: b, c", --maxmemory, 1gb]
  env: {REDISCLI_AUTH: sesame, ETCDCTL_USER: 'root:other', TZ: UTC}
  config: |
    masterauth sesame
faults:
- fault: run("tool --token one", heal="tool --token two")
matrix:
  systems[0].env.TOKEN: [three, four]
`
	var s Secrets
	hidden, err := s.HideScenario([]byte(plain))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"with REDACTED_1", "selector: auth=sesame", "[--requirepass, REDACTED_2, --maxmemory, 1gb]", "AUTH: REDACTED_1", "root:REDACTED_3",
		"TZ: UTC", "masterauth REDACTED_1", `run("tool --token REDACTED_4", heal="tool --token REDACTED_5")`, "[REDACTED_6, REDACTED_7]",
	} {
		if !strings.Contains(string(hidden), want) {
			t.Errorf("no %s in:\n%s", want, hidden)
		}
	}
	revealed, err := s.RevealScenario(hidden)
	var got, want any
	if err := errors.Join(err, yaml.Load(revealed, &got), yaml.Load([]byte(plain), &want)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%v; revealed:\n%s", err, revealed)
	}
	if _, err := new(Secrets).RevealScenario(hidden); err == nil || !strings.Contains(err.Error(), "REDACTED_1") {
		t.Errorf("revealed without the values: %v", err)
	}
}

// FuzzHide checks that reveal undoes Hide, and that a list keeps its length.
func FuzzHide(f *testing.F) {
	for _, form := range secretForms {
		text, _ := marked(form)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		Text(text)
		if strings.Contains(text, Mask) || strings.Contains(text, "\x00") {
			return
		}
		var s Secrets
		if got := s.reveal(s.Hide(text)); got != text {
			t.Errorf("%q comes back as %q", text, got)
		}
		if args := strings.Split(text, " "); len(s.HideArgs(args)) != len(args) {
			t.Errorf("%q becomes %q", args, s.HideArgs(args))
		}
	})
}
