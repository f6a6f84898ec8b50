package route_test

import (
	"slices"
	"testing"

	"nines/adapters/server/route"
)

func TestFormsOfADatabase(t *testing.T) {
	db := route.Database{Hosts: []string{"a", "b"}, Host: "b", Port: "1", User: "u", Password: "p w", Name: "d"}
	postgres, proxied, mysql, redis := db, db, db, db
	postgres.Scheme, postgres.Query = route.PostgreSQL, "sslmode=disable"
	proxied.Scheme, proxied.Query, proxied.Hosts = route.PostgreSQL, "sslmode=disable", []string{"b"}
	mysql.Scheme = route.MySQL
	redis.Scheme, redis.User, redis.Name, redis.Sentinels = route.Redis, "", "", []string{"a:2", "b:2"}
	for _, c := range [][2]string{
		{postgres.URL(), "postgresql://u:p%20w@a:1,b:1/d?sslmode=disable&target_session_attrs=read-write"},
		{postgres.DSN(), `host=a,b port=1 user=u dbname=d password=p\ w sslmode=disable target_session_attrs=read-write`},
		{postgres.JDBC(), "jdbc:postgresql://a:1,b:1/d?targetServerType=primary"},
		{proxied.URL(), "postgresql://u:p%20w@b:1/d?sslmode=disable"},
		{mysql.URL(), "mysql://u:p%20w@b:1/d"},
		{mysql.DSN(), "u:p w@tcp(b:1)/d"},
		{redis.URL(), "redis://:p%20w@b:1"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
	if env := route.Variables(redis); !slices.Contains(env, "REDIS_SENTINELS=a:2,b:2") || !slices.Contains(env, "DB_HOST=b") {
		t.Errorf("variables: %v", env)
	}
}
