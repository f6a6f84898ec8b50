package native

import "strings"

// erlangFlagVariables hold further arguments of the Erlang runtime. RabbitMQ reads its own variables with
// and without the prefix RABBITMQ_.
const erlangFlagVariables patterns = `ERL_*FLAGS *SERVER_*ERL_ARGS *SERVER_START_ARGS`

// erlangApplications are those whose parameters may be set, as in "-kernel net_ticktime 20".
const erlangApplications patterns = `rabbit rabbitmq_* ra aten kernel mnesia khepri osiris`

// erlangFlags filters the arguments of the Erlang runtime. It keeps the flags of the emulator, such as
// "+S 4", and the parameters of applications, which are named APPLICATION.PARAMETER. Those of rabbit have
// no prefix, as in rabbitmq.conf. The remaining flags name the node, load files or run code.
func (f *filter) erlangFlags(args []string) (kept []string) {
	for _, words := range groupWords(args, "-+") {
		flag := strings.TrimPrefix(words[0], "-")
		switch {
		case strings.HasPrefix(words[0], "+"):
			if f.keep(flag, strings.Join(words[1:], " ")) {
				kept = append(kept, words...)
			}
		case !erlangApplications.match(flag) || flag == words[0] || len(words)%2 == 0:
			f.remove(flag)
		default:
			prefix := strings.TrimPrefix(flag+".", "rabbit.")
			for i := 1; i < len(words); i += 2 {
				if f.keep(prefix+unquote(words[i]), words[i+1]) {
					kept = append(kept, words[0], words[i], words[i+1])
				}
			}
		}
	}
	return kept
}

// groupWords splits a command line before each word that starts with one of the marks, unless it is a
// negative number.
func groupWords(args []string, marks string) (groups [][]string) {
	for _, word := range args {
		isFlag := len(word) > 1 && strings.Contains(marks, word[:1]) && (word[1] < '0' || word[1] > '9')
		if isFlag || groups == nil {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], word)
	}
	return groups
}
