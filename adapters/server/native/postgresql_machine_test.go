package native_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/native"
)

func noPostgres(map[string]string) string { return "" }

// mockLocale responds as glibc's locale command does.
const mockLocale = `#!/bin/sh
[ "$LC_ALL" = C ] || echo 'locale: Cannot set LC_ALL to default locale: No such file or directory' >&2
`

func TestMissingLibrariesAndLocales(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("nines starts PostgreSQL only on Linux")
	}
	root := t.TempDir()
	for _, name := range []string{"bin/postgres", "bin/locale", "lib/plpgsql.so", "lib/stats.so", "lib/plugins/local.so", "extra/own.so"} {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(mockLocale), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", root+"/bin")
	find := func(map[string]string) string { return root + "/bin" }
	conf := `shared_preload_libraries = 'absent, "stats",own,$libdir/stats.so'
local_preload_libraries = 'local,stats'
lc_messages = 'xx_XX.UTF-8'
lc_time = 'C'
dynamic_library_path = '$libdir:` + root + "/extra'"
	yaml := "postgresql: {parameters: {" + strings.NewReplacer(" = ", ": ", "\n", ", ").Replace(conf) + "}}"
	want := []string{
		"absent in shared_preload_libraries (this machine lacks the library)",
		"lc_messages (this machine lacks the locale xx_XX.UTF-8)",
		"stats in local_preload_libraries (this machine lacks the library)",
	}
	for _, c := range []struct {
		format          *native.Format
		process, config string
	}{
		{native.PostgreSQL(find), "postgresql", conf},
		{native.Patroni(find), "postgresql", conf},
		{native.Patroni(find), "patroni", yaml},
	} {
		r, err := c.format.Resolve(nil, map[string]host.Override{c.process: {Config: c.config}})
		if err != nil || !slices.Equal(r.Ignored, want) {
			t.Errorf("%s: ignored %q, %v", c.process, r.Ignored, err)
		}
		got := fmt.Sprint(r.Overrides)
		if strings.Contains(got, "absent") || strings.Contains(got, "xx_XX") || !strings.Contains(got, ",own,$libdir/stats.so") {
			t.Errorf("%s: the server gets %s", c.process, got)
		}
	}
	r, err := native.Patroni(find).Resolve(nil, map[string]host.Override{"patroni": {Config: "bootstrap: {initdb: [{locale: xx_XX}]}"}})
	if err != nil || len(r.Ignored) != 1 || strings.Contains(fmt.Sprint(r.Overrides), "xx_XX") {
		t.Errorf("initdb: %+v, %v", r, err)
	}
}
