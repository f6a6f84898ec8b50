package k8s

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"encoding/base64"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"nines/testbed/support/golden"
)

func TestSecretKeys(t *testing.T) {
	type vars = map[string]string
	for name, c := range map[string]struct{ secret, env, want vars }{
		"CloudNativePG": {
			secret: vars{"username": "app", "password": "p$(X) \n", "dbname": "shop", "host": "pg-rw"},
			want:   vars{"PGUSER": "app", "PGPASSWORD": "p$(X) \n", "PGDATABASE": "shop", "PGHOST": ""},
		},
		"Redis chart": {secret: vars{"redis-password": "r", "password": "other"}, want: vars{"REDISCLI_AUTH": "r", "NINES_REDIS_USER": ""}},
		"MySQL application": {
			secret: vars{"user": "app", "mysql-password": "a", "mysql-root-password": "r", "database": "shop"},
			want:   vars{"NINES_MYSQL_USER": "app", "MYSQL_PWD": "a", "NINES_MYSQL_DATABASE": "shop"},
		},
		"MongoDB application": {
			secret: vars{"username": "app", "password": "a", "mongodb-root-password": "r"},
			want:   vars{"NINES_MONGODB_USER": "app", "NINES_MONGODB_PASSWORD": "a"},
		},
		"MariaDB application": {secret: vars{"mariadb-password": "a"}, want: vars{"NINES_MYSQL_USER": "", "MYSQL_PWD": "a"}},
		"MySQL root":          {secret: vars{"mysql-root-password": "r"}, want: vars{"NINES_MYSQL_USER": "root", "MYSQL_PWD": "r", "PGPASSWORD": ""}},
		"MongoDB root":        {secret: vars{"mongodb-root-password": "r"}, want: vars{"NINES_MONGODB_USER": "root", "NINES_MONGODB_PASSWORD": "r"}},
		"administrator":       {secret: vars{"postgres-password": "p"}, want: vars{"PGUSER": "postgres", "PGPASSWORD": "p"}},
		"application first":   {secret: vars{"postgres-password": "p", "password": "a"}, want: vars{"PGUSER": "", "PGPASSWORD": "a"}},
		"name of a variable":  {secret: vars{"PGPASSWORD": "p", "password": "other"}, want: vars{"PGPASSWORD": "p"}},
		"mapped by the user":  {secret: vars{"password": "other"}, env: vars{"PGPASSWORD": "p"}, want: vars{"PGPASSWORD": ""}},
	} {
		got := variablesOf(c.secret, func(name string) string { return c.env[name] })
		for variable, want := range c.want {
			if got[variable] != want {
				t.Errorf("%s: %s=%q, want %q", name, variable, got[variable], want)
			}
		}
	}
}

func TestUnknownSecretKeys(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "db-pw"), []byte("sesame"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := exportSecret(dir)
	if err == nil || !strings.Contains(err.Error(), "db-pw") {
		t.Errorf("no known key: %v", err)
	}
	golden.Open(t).Error(t, "no known key", err)
	if err := exportSecret(filepath.Join(dir, "missing")); err != nil {
		t.Errorf("no Secret: %v", err)
	}
	t.Setenv(mappedVar, "true")
	if err := exportSecret(dir); err != nil {
		t.Errorf("a mapped key: %v", err)
	}
}

func extract(t *testing.T, log io.Reader) map[string]string {
	t.Helper()
	unzipped, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, log))
	if err != nil {
		t.Fatal(err)
	}
	files := make(map[string]string)
	for r := tar.NewReader(unzipped); ; {
		h, err := r.Next()
		if err == io.EOF {
			return files
		} else if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		files[h.Name] = string(data)
	}
}

func TestArchive(t *testing.T) {
	samples := make([]byte, 20_000)
	rand.Read(samples)
	want := map[string]string{"results/run/report.html": strings.Repeat("compressible ", 5000), "results/run/trials/a/samples": string(samples), "results/empty": ""}
	dir := fstest.MapFS{}
	for name, data := range want {
		dir[strings.TrimPrefix(name, "results/")] = &fstest.MapFile{Data: []byte(data)}
	}
	archive := func(maxSize int) map[string]string {
		var log bytes.Buffer
		if err := writeArchive(&log, dir, maxSize); err != nil {
			t.Fatal(err)
		}
		return extract(t, &log)
	}
	if got := archive(maxArchiveSize); !maps.Equal(got, want) {
		t.Errorf("%d files, or their contents differ", len(got))
	}
	dir["run/charts/a.png"] = &fstest.MapFile{Data: samples[:15_000]}
	if got := archive(30_000); got["results/run/trials/a/samples"] == "" || !strings.Contains(got["results/"+omittedFile], "a.png") {
		t.Errorf("a chart displaced the samples: %s", got["results/"+omittedFile])
	}
	got := archive(10_000)
	if note := got["results/"+omittedFile]; len(got) != 3 || !strings.Contains(note, "run/trials/a/samples") || !strings.Contains(note, "20000") || got["results/run/report.html"] != want["results/run/report.html"] {
		t.Errorf("%d files, and the note is %q", len(got), note)
	}
	golden.Open(t).Check(t, omittedFile, got["results/"+omittedFile])
}
