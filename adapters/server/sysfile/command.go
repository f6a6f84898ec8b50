package sysfile

import (
	"errors"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/internal/command"
)

// A Command is a command line. It is split into words before its templates are filled in, so a value is
// always part of exactly one argument.
type Command struct {
	Template
	// Program is the first word, or "" if it contains a template.
	Program string
}

// These marks delimit the words of a command, which are joined into one template so that an if or a
// range can span several words. The marks contain NUL, which neither the file nor a setting can contain.
const (
	wordEnd  = "\x00\x01"
	keepWord = "\x00\x02" // the word is an argument even if it is empty
)

var (
	// action matches a template action, whose strings may contain }}.
	action = regexp.MustCompile("(?s)\\{\\{(?:/\\*.*?\\*/|\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`|.)*?\\}\\}")
	// maskedAction stands for an action while a command is split.
	maskedAction = regexp.MustCompile(`\{\{(\d+)\}\}`)
)

// splitCommand splits a command as a shell would, but leaves template actions whole.
func splitCommand(text string) ([]string, error) {
	var actions []string
	var masked strings.Builder
	end := 0
	for _, at := range action.FindAllStringIndex(text, -1) {
		masked.WriteString(text[end:at[0]] + "{{" + strconv.Itoa(len(actions)) + "}}")
		a := text[at[0]:at[1]]
		if at[0] > 0 && strings.ContainsRune(`"'`, rune(text[at[0]-1])) {
			a = keepWord + a
		}
		actions, end = append(actions, a), at[1]
	}
	unmask := func(s string) string {
		return maskedAction.ReplaceAllStringFunc(s, func(m string) string {
			if i, err := strconv.Atoi(m[2 : len(m)-2]); err == nil && i < len(actions) {
				return actions[i]
			}
			return m
		})
	}
	words, err := command.Words(strings.ReplaceAll(masked.String()+text[end:], "\\\n", " "))
	if err != nil {
		return nil, errors.New(strings.ReplaceAll(unmask(err.Error()), keepWord, ""))
	}
	for i, w := range words {
		words[i] = unmask(w)
	}
	return words, nil
}

// joinWords returns the text of the template for a command's words.
func joinWords(words []string) string {
	var b strings.Builder
	for _, w := range words {
		if w == "" {
			w = keepWord
		}
		b.WriteString(w + wordEnd)
	}
	return b.String()
}

// render returns the arguments. A word that consists of templates which yield nothing is left out, unless
// it is quoted.
func (c *Command) render(data any) (argv []string, err error) {
	text, err := c.Template.render(data)
	for word := range strings.SplitSeq(text, wordEnd) {
		if word != "" {
			argv = append(argv, strings.ReplaceAll(word, keepWord, ""))
		}
	}
	return argv, err
}

func isShell(program string) bool {
	return slices.Contains([]string{"sh", "bash", "dash", "ash", "ksh", "zsh"}, path.Base(program))
}

// checkShellText rejects a template in the script of sh -c, where a value could inject shell syntax.
func checkShellText(words []string) error {
	for i, word := range words {
		if !isShell(word) {
			continue
		}
		if script, ok := inlineScript(words[i+1:]); ok && strings.Contains(script, "{{") {
			return errors.New(`a template value must not become shell text: pass it as an argument, as in sh -c 'echo "$1"' sh {{.Host}}, or in env`)
		} else if ok {
			break // the remaining words are the script's arguments
		}
	}
	return nil
}

// inlineScript returns the script that a shell's arguments pass with -c. The shell's options end at the
// first operand, so the -c in "sh start.sh -c file" is not one of them.
func inlineScript(args []string) (script string, ok bool) {
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "--rcfile", arg == "--init-file": // these options take a value
			i++
		case strings.HasPrefix(arg, "--"):
		case strings.HasPrefix(arg, "-"), strings.HasPrefix(arg, "+"):
			ok = ok || strings.Contains(arg, "c")
			if strings.ContainsAny(arg, "oO") { // takes a value, as in -o pipefail
				i++
			}
		case ok || !strings.Contains(arg, "{{"): // a template may yield options
			return arg, ok
		}
	}
	return "", false
}

// isShellScript reports whether a file is a shell script, by its name or its first line.
func isShellScript(name, content string) bool {
	first, _, _ := strings.Cut(content, "\n")
	interpreter, script := strings.CutPrefix(first, "#!")
	return path.Ext(name) == ".sh" || script && slices.ContainsFunc(strings.Fields(interpreter), isShell)
}
