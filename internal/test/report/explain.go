package report

import (
	"os"
	"regexp"
	"strconv"
	"strings"
)

var (
	// location matches the start of a message of package testing. It also matches inside a message that
	// quotes the output of another test process.
	location = regexp.MustCompile(`^\s+(\S+\.go):(\d+): `)
	// crash matches the first line of a failure that the runtime, the race detector or goleak reports.
	crash = regexp.MustCompile(`^\s*(panic: |fatal error: |WARNING: DATA RACE|goleak: )`)
	// stackFrame matches the position of a call in a stack trace.
	stackFrame = regexp.MustCompile(`^\s+(/\S+\.go:\d+)( \+0x[0-9a-f]+)?$`)
	logCall    = regexp.MustCompile(`\.Logf?\(`)
)

// explain returns the messages in a test's output that may be the reason for its failure. It leaves out
// what the test only logged or printed, and shortens stack traces to the calls in this module.
func explain(output string) (messages [][]string) {
	var inMessage, inTrace bool
	for _, line := range lines(output) {
		last := len(messages) - 1
		switch at := location.FindStringSubmatch(line); {
		case at != nil:
			inMessage, inTrace = !isLog(at[1], at[2]), false
			if inMessage {
				messages = append(messages, []string{line})
			}
		case crash.MatchString(line):
			inMessage, inTrace = true, false
			messages = append(messages, []string{line})
		case inMessage && stackFrame.MatchString(line):
			inTrace = true
			if position := stackFrame.FindStringSubmatch(line)[1]; relative(position) != position {
				messages[last] = append(messages[last], "at "+position)
			}
		case inMessage && !inTrace && (line[0] == ' ' || line[0] == '\t') && !strings.HasPrefix(strings.TrimSpace(line), "--- "):
			messages[last] = append(messages[last], line)
		}
	}
	for _, m := range messages {
		for i := range m {
			m[i] = relative(strings.TrimSpace(m[i]))
		}
	}
	return messages
}

// isLog reports whether a line of a source file calls Log or Logf. go test prints logs and errors alike,
// so only the source can tell them apart. With -fullpath, go test names the file in full.
func isLog(file, line string) bool {
	text, err := os.ReadFile(file)
	if err != nil {
		return false
	}
	source := strings.Split(string(text), "\n")
	n, err := strconv.Atoi(line)
	return err == nil && n >= 1 && n <= len(source) && logCall.MatchString(source[n-1])
}

// relative removes the working directory, which is the root of the module, from the paths in a text.
func relative(text string) string {
	dir, err := os.Getwd()
	if err != nil {
		return text
	}
	return strings.ReplaceAll(text, dir+string(os.PathSeparator), "")
}

// lines returns the lines of a text that are not blank.
func lines(text string) (all []string) {
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			all = append(all, strings.TrimRight(line, "\r\n"))
		}
	}
	return all
}
