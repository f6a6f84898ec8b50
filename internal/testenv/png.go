package testenv

import (
	"os"

	"nines/internal/environ"
)

// OmitPNG stops this process and its children from drawing PNG files when they write a report. TestMain calls it.
// A test that reads such a file sets [environ.NoPNG] to the empty string for the process that writes the report.
func OmitPNG() {
	if err := os.Setenv(environ.NoPNG, "1"); err != nil {
		panic(err)
	}
}
