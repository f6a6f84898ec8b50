//go:build unix

package registry_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/run/registry"
)

// installMySQLd returns a directory with a mysqld that prints a version. If target is not mysqld, that is a link to it.
func installMySQLd(t *testing.T, target, version string) string {
	t.Helper()
	dir := t.TempDir() // its path has "MariaDB" in it, as the name of the test has
	if err := os.WriteFile(filepath.Join(dir, target), []byte("#!/bin/sh\necho \"$0\" '"+version+"'\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if target != "mysqld" {
		if err := os.Symlink(target, filepath.Join(dir, "mysqld")); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// MariaDB installs a mysqld too. Its results must not be attributed to MySQL.
func TestMySQLAndMariaDBAreDistinguished(t *testing.T) {
	const mariaDB = "Ver 10.11.19-MariaDB-0+deb12u1 for debian-linux-gnu on x86_64 (Debian 12)"
	link, copied := installMySQLd(t, "mariadbd", mariaDB), installMySQLd(t, "mysqld", mariaDB)
	mysql := installMySQLd(t, "mysqld", "Ver 9.6.0 for Linux on x86_64 (conda-forge)")
	s, err := registry.Lookup("mysql")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", strings.Join([]string{link, mysql, os.Getenv("PATH")}, ":"))
	want := filepath.Join(mysql, "mysqld")
	if got, err := s.Program.Find("", ""); got != want {
		t.Errorf("the program is %q, %v; want %s", got, err, want)
	}
	if got, err := s.FindCommands(s.Effective(nil), 3, false); got != want {
		t.Errorf("the nodes run %q, %v; want %s", got, err, want)
	}
	if version, err := s.Program.Version(t.Context(), want); version != "v9.6.0" {
		t.Errorf("the version is %q, %v; want v9.6.0", version, err)
	}

	_, chosen := s.FindCommands(s.Effective(map[string]string{"binary": link}), 3, false)
	_, byVersion := s.Program.Version(t.Context(), filepath.Join(copied, "mysqld"))
	t.Setenv("PATH", link)
	s.Program.Off = "" // this machine may have MySQL there
	_, alone := s.Program.Find("", "")
	for name, err := range map[string]error{"as the setting binary": chosen, "without a link": byVersion, "alone on the PATH": alone} {
		if err == nil || !strings.Contains(err.Error(), "is MariaDB's") {
			t.Errorf("MariaDB %s: %v, want an error that names it", name, err)
		}
	}
}

// Results of mariadb have always had the adapter mysql, but that name must not start MySQL.
func TestMariaDBKeepsItsRecordedName(t *testing.T) {
	s, err := registry.Lookup("mariadb")
	if err != nil || s.Name != "mysql" {
		t.Fatalf("the name is %q, with the error %v", s.Name, err)
	}
	if _, err := s.Prepare(s.Effective(nil)); err == nil || !strings.Contains(err.Error(), "--endpoints") {
		t.Errorf("without endpoints: %v, want an error that asks for them", err)
	}
}
