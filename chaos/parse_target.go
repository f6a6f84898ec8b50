package chaos

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
)

// target parses one selector and adds it to the fault's targets.
func (p *parser) target(f *fault) error {
	s, err := p.selector(f.kind)
	f.on = append(f.on, s)
	return err
}

func (p *parser) selector(k *kind) (selector, error) {
	t := p.tok
	if t.kind == mark && t.text == "{" {
		return p.list(k)
	}
	if t.kind != word {
		return selector{}, p.fail(t.pos, "found %s instead of a target: want %s, where a target is one of %s",
			t, k.usage(), strings.Join(targetNames(), ", "))
	}
	if k.rolling && t.text == rollingWord {
		p.advance()
		return selector{role: rolling}, nil
	}
	if t.text == holderWord.Name {
		p.advance()
		return selector{role: holder}, nil
	}
	if t.text == Clients {
		if !k.clients {
			return selector{}, p.fail(t.pos, "%s does not apply to the clients: want nodes, or a network fault such as partition(leader | clients)", k.Name)
		}
		p.advance()
		return selector{role: clients}, nil
	}
	for _, w := range countedRoles {
		if w.Name == t.text {
			p.advance()
			return p.counted(k, w.Name, w.role)
		}
	}
	for _, w := range roleWords {
		if w.Name == t.text {
			if w.at && !p.inPoint {
				return selector{}, p.fail(t.pos, "%s is only valid at a failpoint, as in at(prepared, kill(%s))", t, w.Name)
			}
			p.advance()
			return p.ofShard(k, w.Name, w.role)
		}
	}
	n, err := p.node()
	return selector{role: listed, nodes: []int{n}}, err
}

// ofShard parses the optional shard after a role, such as the (s2) in leader(s2).
func (p *parser) ofShard(k *kind, name string, r role) (selector, error) {
	if !r.takesShard() || !p.accept("(") {
		return selector{role: r}, nil
	}
	shard, err := p.shardName(name + "(s2)")
	if err != nil {
		return selector{}, err
	}
	return selector{role: r, shard: shard}, p.expect(")", k)
}

// shardNamePattern matches the name of a shard. Users and servers choose those, so one may span several tokens.
const shardNamePattern = `\w[\w.-]*`

var leadingShardName = regexp.MustCompile(`^` + shardNamePattern)

func (p *parser) shardName(want string) (string, error) {
	name := leadingShardName.FindString(p.text[p.tok.pos:])
	if name == "" {
		return "", p.fail(p.tok.pos, "found %s instead of the name of a shard: want %s", p.tok, want)
	}
	p.at = p.tok.pos + len(name)
	p.advance()
	return name, nil
}

// list parses a set of nodes, such as {n1, n3}.
func (p *parser) list(k *kind) (selector, error) {
	s := selector{role: listed}
	p.advance()
	for {
		at := p.tok.pos
		n, err := p.node()
		if err != nil {
			return s, err
		}
		if slices.Contains(s.nodes, n) {
			return s, p.fail(at, "n%d is listed twice", n)
		}
		s.nodes = append(s.nodes, n)
		if !p.accept(",") {
			break
		}
	}
	slices.Sort(s.nodes)
	return s, p.expect("}", k)
}

// meshes parses comma-separated lists of connected nodes, such as "n1-n2-n3, n4-n2".
func (p *parser) meshes(f *fault) error {
	for {
		t, s := p.tok, selector{role: listed}
		names := strings.Split(t.text, "-")
		if t.kind != word || len(names) < 2 || slices.ContainsFunc(names, func(name string) bool { return digitsOf(name) == "" }) {
			return p.fail(t.pos, "found %s instead of a group of connected nodes, such as n1-n2: want %s", t, f.kind.usage())
		}
		for _, name := range names {
			n, err := p.numbered(t, name)
			if err != nil {
				return err
			}
			if slices.Contains(s.nodes, n) {
				return p.fail(t.pos, "n%d appears twice in %s", n, t)
			}
			s.nodes = append(s.nodes, n)
		}
		slices.Sort(s.nodes)
		f.on = append(f.on, s)
		p.advance()
		if !p.accept(",") {
			return nil
		}
	}
}

// node parses a reference to one node, such as "n2" or "node 2".
func (p *parser) node() (int, error) {
	t := p.tok
	name := t.text
	p.advance()
	if t.text == "node" && p.tok.kind == number {
		name = "n" + p.tok.text
		p.advance()
	}
	return p.numbered(t, name)
}

// numbered returns the number in a node name, such as 2 for n2.
func (p *parser) numbered(t token, name string) (int, error) {
	digits := digitsOf(name)
	if name == holderWord.Name {
		return 0, p.fail(t.pos, "the holder is no node, so it cannot be in a list: want a fault of its own, as in crash(holder) + crash(n1)")
	}
	if digits == "" {
		return 0, p.fail(t.pos, "%w", bench.UnknownName("target", name, targetNames()))
	}
	n, err := strconv.Atoi(digits)
	if err != nil || n < 1 || n > maxNodes {
		return 0, p.fail(t.pos, "there is no node %s: nodes are numbered from 1 (n1, n2, …)", digits)
	}
	return n, nil
}

// digitsOf returns the digits of a name such as n2, or "" for any other name.
func digitsOf(name string) string {
	digits, isNode := strings.CutPrefix(name, "n")
	if !isNode || strings.Trim(digits, "0123456789") != "" {
		return ""
	}
	return digits
}

// maxNodes bounds the node numbers in a fault. It exceeds the size of any cluster.
const maxNodes = 1000

// counted parses the number of nodes after a role, such as the (2) in random(2).
func (p *parser) counted(k *kind, name string, r role) (selector, error) {
	if !p.accept("(") {
		return selector{}, p.fail(p.tok.pos, "%s needs a number of nodes: want %s(2)", name, name)
	}
	n, err := p.count(name + "(2)")
	if err != nil {
		return selector{}, err
	}
	return selector{role: r, count: n}, p.expect(")", k)
}
