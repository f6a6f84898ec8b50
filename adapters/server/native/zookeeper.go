package native

import (
	"strings"

	"nines/adapters/host"
)

// zookeeperControlled are the properties for addresses, directories, membership and authentication.
const zookeeperControlled patterns = `dataDir dataLogDir clientPort* secureClientPort* observerMasterPort server.* group.* weight.* peerType
	dynamicConfigFile initialConfig oraclePath quorumListenOnAllIPs multiAddress admin 4lw.commands.whitelist metricsProvider
	log !log.threshold audit !audit.enable
	ssl* *ortUnification quorum.auth authProvider *AuthenticationProvider superUser kerberos *ClientAuthScheme *ClientSASLAuth enforce.auth`

// jvmControlled are the options of the JVM that include other options, run another program or commands, open ports,
// hold credentials, or redirect logs. A property is named without its -D.
const jvmControlled patterns = `@* -agentlib -Xrun* -jar -m --module -XX:OnError -XX:OnOutOfMemoryError -XX:Flags -XX:VMOptionsFile
	com.sun.management java.rmi java.security !java.security.egd javax.net.ssl *ProxyHost *.proxyHost
	log4j*.configuration* logback.configurationFile user.dir user.home java.io.tmpdir`

// jvmAgents are kept if their files exist. ZooKeeper runs only in the sandbox, which an agent cannot leave.
const jvmAgents patterns = `-javaagent -agentpath`

// jvmFlagVariables hold options of the JVM.
const jvmFlagVariables patterns = `JVMFLAGS SERVER_JVMFLAGS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS`

// ZooKeeper returns the configuration format of ZooKeeper. Its start script takes no arguments, so the
// user's args are JVM options. The resolved arguments are those options plus the contents of
// SERVER_JVMFLAGS.
func ZooKeeper() *Format {
	return &Format{Processes: []string{"zookeeper"}, resolve: func(r *Result, _ map[string]string) error {
		o := r.Overrides["zookeeper"]
		if _, err := flags(o.Args); err != nil {
			return err
		}
		const jvm = "SERVER_JVMFLAGS"
		env := r.keepEnv("ZOO* !ZOO_LOG4J_PROP JMX* !*JVMFLAGS !*JAVA_*OPTIONS", keepFlagsInEnv(o.Env, jvmFlagVariables, r.jvmFlags))
		args := append(strings.Fields(env[jvm]), r.jvmFlags(o.Args)...)
		delete(env, jvm)
		properties, err := lines(withoutBangComments(joinContinued(o.Config)), "=: \t")
		var b strings.Builder
		for _, p := range properties {
			if r.ignore(zookeeperControlled, p.name, p.value) {
				continue
			}
			r.record(p)
			b.WriteString(p.name + "=" + p.value + "\n")
			switch p.name {
			case "tickTime":
				r.Settings["tick"] = p.value + "ms"
			case "syncLimit":
				r.Settings["sync-limit"] = p.value
			}
		}
		r.Overrides["zookeeper"] = host.Override{Args: args, Env: env, Config: b.String()}
		return err
	}}
}

// withoutBangComments removes the comments that only Java's properties have.
func withoutBangComments(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(strings.TrimSpace(line), "!") {
			b.WriteString(line)
		}
	}
	return b.String()
}

// jvmFlags returns the options of the JVM that nines does not control. The start script splits them at
// spaces, however they were given.
func (r *Result) jvmFlags(args []string) (kept []string) {
	for _, words := range groupWords(strings.Fields(strings.Join(args, " ")), "-@") {
		text := strings.Join(words, " ")
		name, value := jvmOption(text)
		controlled := jvmControlled
		property, ofZooKeeper := strings.CutPrefix(name, "zookeeper.")
		if ofZooKeeper {
			name, controlled = property, zookeeperControlled
		}
		if agent, _, _ := strings.Cut(value, "="); jvmAgents.match(name) && isMissing(agent) {
			controlled = jvmAgents
		}
		if r.ignore(controlled, name, value) {
			continue
		}
		if ofZooKeeper {
			r.record(option{name: name, value: value})
		}
		kept = append(kept, words...)
	}
	return kept
}

// jvmOption splits an option such as -Dname=value, -XX:Name=value or -javaagent:value.
func jvmOption(text string) (name, value string) {
	separators := "=: "
	if strings.HasPrefix(text, "-XX:") {
		separators = "= "
	}
	text = strings.TrimPrefix(text, "-D")
	if i := strings.IndexAny(text, separators); i >= 0 {
		return text[:i], text[i+1:]
	}
	return text, ""
}
