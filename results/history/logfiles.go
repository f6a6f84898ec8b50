package history

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/internal/humanize"
	"nines/internal/text"
	"nines/results/history/internal/requestlog"
)

// errOneHistory is the error for several files that are not request logs.
func errOneHistory(path string) error {
	return &Problem{File: path, Text: "this is not a request log, and only those can have several files: pass one file"}
}

// readLogFiles reads a request log from the first file, which is open, and from [Options].MoreFiles.
func (b *builder) readLogFiles(first requestlog.File, s requestlog.Selection) (*requestlog.Log, error) {
	paths := append([]string{b.path}, b.opts.MoreFiles...)
	for i, path := range paths {
		if slices.ContainsFunc(paths[:i], func(p string) bool { return filepath.Clean(p) == filepath.Clean(path) }) {
			return nil, &Problem{File: path, Text: "the file is given twice, so its requests would count twice"}
		}
	}
	log, err := requestlog.New(first.Format, s)
	if err != nil {
		return nil, b.readError(err)
	}
	err = fileError(b.path, log.Read(first))
	for _, path := range b.opts.MoreFiles {
		if err == nil {
			err = b.readLogFile(log, path, first.Format)
		}
	}
	if err == nil {
		err = fileError(b.path, log.Finish())
	}
	if err != nil {
		_ = log.Close() // closing only removes a temporary file
		return nil, err
	}
	if len(paths) > 1 {
		log.Notes = append(log.Notes, fmt.Sprintf("the log consists of %d files", len(paths)))
	}
	if others := unnamedThreads(paths); others != nil && first.Format.Name == requestlog.Pgbench {
		const listed = 3
		log.Notes = append(log.Notes, "pgbench writes a file for each thread, and these were not read: "+
			humanize.Some(others, listed)+"; pass all files of the run")
	}
	return log, nil
}

// readLogFile adds a further file to a log, unless it is empty.
func (b *builder) readLogFile(log *requestlog.Log, path string, want *requestlog.Format) error {
	f, err := text.Open(path)
	if err != nil {
		return fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 1<<16)
	head, err := in.Peek(requestlog.HeadSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return fileError(path, err)
	}
	if err != nil && len(bytes.TrimSpace(head)) == 0 {
		return nil
	}
	format, err := b.logFormat(path, head)
	if err != nil {
		return err
	}
	if format == nil || format.Name != want.Name {
		return &Problem{File: path, Text: fmt.Sprintf("the file is not in the format of %s (%s): pass only the files of one log", b.path, want.Name)}
	}
	return fileError(path, log.Read(requestlog.File{Path: path, Format: format, In: in}))
}

// fileError adds the name of a file to an error that lacks it.
func fileError(path string, err error) error {
	if err == nil || errors.As(err, new(Problems)) {
		return err
	}
	return &Problem{File: path, Text: err.Error()}
}

// unnamedThreads returns the existing files of other pgbench threads than those in paths. The first thread
// writes PREFIX.PID, and the others write PREFIX.PID.1 and so on.
func unnamedThreads(paths []string) (others []string) {
	isNumber := func(extension string) bool {
		_, err := strconv.Atoi(strings.TrimPrefix(extension, "."))
		return err == nil
	}
	base := paths[0]
	if stem := strings.TrimSuffix(base, filepath.Ext(base)); isNumber(filepath.Ext(base)) && isNumber(filepath.Ext(stem)) {
		base = stem
	}
	for thread, path := 1, base; isNumber(filepath.Ext(base)); thread++ {
		if _, err := os.Stat(path); err != nil {
			break
		}
		if !slices.Contains(paths, path) {
			others = append(others, path)
		}
		path = fmt.Sprintf("%s.%d", base, thread)
	}
	return others
}
