//go:build unix

package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/nodetest"
)

// documentedRules returns the ACL rules that the manual lists for some purposes.
func documentedRules(t *testing.T, purposes ...string) (rules []string) {
	t.Helper()
	manual, err := os.ReadFile("../docs/endpoints.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, purpose := range purposes {
		row := regexp.MustCompile(regexp.QuoteMeta("| "+purpose+" | `") + "(.*)`").FindSubmatch(manual)
		if row == nil {
			t.Fatalf("the manual has no rules for %q", purpose)
		}
		rules = append(rules, strings.Fields(strings.ReplaceAll(string(row[1]), `\|`, "|"))...)
	}
	return rules
}

const readingMaxmemory = "Reading [`maxmemory`](watching.md#quotas)"

func (s *standalone) allow(t *testing.T, rules []string) {
	t.Helper()
	if reply := s.do(t, append([]string{"acl", "setuser", "app", "on", ">madeup"}, rules...)...); reply != "OK" {
		t.Fatal(reply)
	}
}

// wantServed runs a watch and a run with the credentials, and checks that no request is refused. It returns their output.
func wantServed(t *testing.T, system, endpoints, credentials string) (outputs []string) {
	t.Helper()
	for trial, command := range map[string]string{
		system:        "watch " + system + " --for 1s",
		system + "-1": "run steady --systems " + system + " --duration 1s --rate 20 --repeat 1 --set warmup=0s --set workload.keys=5",
	} {
		p := startNines(t, append(strings.Fields(command), "--endpoints", endpoints, "--credentials", credentials)...)
		code := p.wait(t)
		s := completedTrial(t, p.dir, trial, code, p.output(), tooShortForP99)
		if s.Counts.OK == 0 || s.Facts.PartialView != "" || regexp.MustCompile(`NOPERM|MOVED|x509|remain`).MatchString(p.output()) {
			t.Errorf("%s: the outcomes %+v", command, s.Counts)
		}
		for reason := range s.Facts.ConnectionErrors {
			if strings.Contains(reason, "certificate") {
				t.Errorf("%s: a new connection failed: %s", command, reason)
			}
		}
		outputs = append(outputs, p.output())
	}
	return outputs
}

// The certificates name only localhost, and the one endpoint is a load balancer.
func TestDocumentedPrivilegesOfRedisCluster(t *testing.T) {
	clitest.Slow(t)
	rules := documentedRules(t, "A watch or a run", "A Redis Cluster")
	if released := "~nines/* +get +set +del +exists +cluster|nodes +asking"; strings.Join(rules, " ") != released {
		t.Errorf("the manual asks for %q, but the users of a release have only %s", rules, released)
	}
	const byName = "--cluster-announce-hostname localhost --cluster-preferred-endpoint-type hostname"
	optional := documentedRules(t, readingMaxmemory, "Comparing the replicas of a Redis Cluster")
	for _, c := range []struct {
		program, announced, options string
		optional                    []string
	}{
		{"redis-server", "localhost", byName, nil},
		{"redis-server", "127.0.0.1", "", optional},
		{"valkey-server", "localhost", byName, optional},
	} {
		t.Run(c.program+" "+c.announced, func(t *testing.T) {
			t.Parallel()
			certificates := nodetest.NewCertificates(t, "localhost", "cache")
			nodes, addresses := redisClusterWithTLS(t, c.program, certificates, strings.Fields(c.options))
			for _, s := range nodes {
				s.allow(t, slices.Concat(rules, c.optional))
			}
			endpoints := "rediss://app@" + strings.Replace(nodetest.Balancer(t, addresses...), "127.0.0.1", "localhost", 1)
			credentials := credentialsFile(t, "REDISCLI_AUTH=madeup", "NINES_REDIS_CACERT="+certificates.CA)
			for _, out := range wantServed(t, "redis", endpoints, credentials) {
				for i, address := range addresses {
					if want := fmt.Sprintf("s%d: n%[1]d (%s)\n", i+1, strings.Replace(address, "127.0.0.1", c.announced, 1)); !strings.Contains(out, want) {
						t.Errorf("want %q", want)
					}
				}
			}
			for _, s := range nodes {
				s.allow(t, documentedRules(t, "`nines cleanup`"))
			}
			if _, errs, code := nines(t, "cleanup", "redis", "--endpoints", endpoints, "--credentials", credentials); code != exit.OK {
				t.Errorf("cleanup: exit code %d: %s", code, errs)
			}
			if c.optional != nil {
				wantEmptyACLLogs(t, nodes...)
			}
		})
	}
}

// redisClusterWithTLS starts two primaries, and also returns their addresses for TLS.
func redisClusterWithTLS(t *testing.T, program string, c nodetest.Certificates, options []string) (nodes []*standalone, addresses []string) {
	for i, slots := range [][]string{{"0", "8191"}, {"8192", "16383"}} {
		secure := newStandalone(t, "redis")
		bus := newStandalone(t, "redis")
		s := standaloneRedisOf(t, program, slices.Concat(options, []string{
			"--cluster-enabled", "yes", "--cluster-port", bus.port, "--tls-cluster", "yes", "--tls-port", secure.port,
			"--tls-cert-file", c.Cert, "--tls-key-file", c.Key, "--tls-ca-cert-file", c.CA, "--tls-auth-clients", "no",
		})...)
		s.do(t, "cluster", "addslotsrange", slots[0], slots[1])
		if i > 0 {
			nodes[0].do(t, "cluster", "meet", "127.0.0.1", secure.port, bus.port)
		}
		nodes = append(nodes, s)
		addresses = append(addresses, secure.address)
	}
	for _, s := range nodes {
		s.await(t, "cluster_state:ok", "cluster", "info")
	}
	return nodes, addresses
}

// Only Valkey and later versions of Redis have CLIENT SETINFO, which go-redis sends by default.
func TestDocumentedPrivilegesOfRedisAndSentinel(t *testing.T) {
	clitest.Slow(t)
	for _, program := range []string{"redis-server", "valkey-server"} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			master := standaloneRedisOf(t, program)
			master.allow(t, documentedRules(t, "A watch or a run"))
			credentials := credentialsFile(t, "REDISCLI_AUTH=madeup")
			startWatch(t, "redis", "--endpoints", "redis://app@"+master.address, "--credentials", credentials, "--for", "1s").wait(t)
			wantEmptyACLLogs(t, master)
			master.allow(t, documentedRules(t, readingMaxmemory))
			wantServed(t, "redis", "redis://app@"+master.address, credentials)
			wantEmptyACLLogs(t, master)

			master.allow(t, documentedRules(t, "A database other than 0"))
			config := filepath.Join(t.TempDir(), "sentinel.conf")
			write(t, config, "sentinel monitor main 127.0.0.1 "+master.port+" 1\n")
			sentinel := standaloneRedisOf(t, program, config, "--sentinel")
			sentinel.allow(t, documentedRules(t, "The user of a Sentinel"))
			wantServed(t, "redis", "redis://app@"+sentinel.address+"/2", credentials)
			wantEmptyACLLogs(t, master, sentinel)
		})
	}
}

func wantEmptyACLLogs(t *testing.T, servers ...*standalone) {
	t.Helper()
	for _, s := range servers {
		if denied := s.do(t, "acl", "log"); denied != "" {
			t.Errorf("%s has denied commands: %s", s.address, strings.Join(strings.Fields(denied), " "))
		}
	}
}
