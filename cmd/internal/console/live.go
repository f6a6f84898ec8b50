package console

import (
	"context"
	"fmt"
	"math"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"nines/analysis"
	"nines/analysis/report"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/watch"
	"nines/results"
)

// liveBin is the bin width of the live charts. A trial sends its status four times per second.
const liveBin = 500 * time.Millisecond

// A LivePage serves the report of a run in progress on the loopback interface. Its methods do nothing on
// a nil LivePage.
type LivePage struct {
	listener net.Listener
	http     http.Server
	ended    chan struct{}
	Marks    func() []bench.Interval // returns the annotations typed during a watch

	mu       sync.Mutex
	manifest results.Manifest
	done     []analysis.Summary
	page     *report.Live
	now      *liveTrial // nil between trials
	status   string
}

// A liveTrial is the partial summary of a running trial, built from its status messages.
type liveTrial struct {
	analysis.Summary
	last  watch.Counts
	since map[string]int // the index in Episodes of each active fault
	led   bool           // some node has been the leader
}

// ListenLive serves the live report of a run on a free loopback port. The caller closes it.
func ListenLive(m results.Manifest) (*LivePage, error) {
	page, err := report.NewLive(m, nil)
	if err != nil {
		return nil, fmt.Errorf("create the live page: %w", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("serve the live page: %w", err)
	}
	s := &LivePage{listener: l, ended: make(chan struct{}), manifest: m, page: page, status: "The run begins."}
	s.http = http.Server{Handler: http.HandlerFunc(s.serve), ReadHeaderTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	go func() {
		defer close(s.ended)
		_ = s.http.Serve(l) // returns when the server is closed
	}()
	return s, nil
}

// URL is the address of the page.
func (l *LivePage) URL() string { return "http://" + l.listener.Addr().String() + "/" }

// serve rejects requests for any other Host, which prevents DNS rebinding from another site's page.
func (l *LivePage) serve(w http.ResponseWriter, r *http.Request) {
	if r.Host != l.listener.Addr().String() {
		http.Error(w, "ask for "+l.URL(), http.StatusMisdirectedRequest)
		return
	}
	if r.Method != http.MethodGet || r.URL.Path != "/" {
		http.NotFound(w, r)
		return
	}
	l.mu.Lock()
	page, says := l.page, l.status
	var now *analysis.Summary
	if l.now != nil {
		now = l.now.snapshot()
	}
	l.mu.Unlock()
	html, err := page.Page(now, says)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(html) // the client may have disconnected
}

func (l *LivePage) begin(p setup.Trial) {
	l.Start(results.Facts{Trial: p.Name, System: p.Label, Variant: p.Variant, Repeat: p.Repeat, Duration: p.Scenario.Duration})
}

// Start shows a new trial.
func (l *LivePage) Start(f results.Facts) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now = &liveTrial{since: map[string]int{}}
	l.now.Facts = f
	l.now.Verdict, l.now.Valid, l.now.BinMS = analysis.VerdictNA, true, analysis.MS(liveBin.Milliseconds())
}

// update adds a status message of the running trial.
func (l *LivePage) update(m TrialStatus, says string) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.status = says; l.now != nil && m.View != nil && m.At > 0 {
		l.now.add(m.At, m.View)
	}
}

// end replaces the running trial by its full summary.
func (l *LivePage) end(s *analysis.Summary) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now, l.done = nil, append(l.done, *s)
	if page, err := report.NewLive(l.manifest, l.done); err == nil { // on error, keep serving the previous page
		l.page = page
	}
}

// Close stops the server, after waiting up to a second for requests in flight.
func (l *LivePage) Close() {
	if l == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if l.http.Shutdown(ctx) != nil {
		_ = l.http.Close()
	}
	<-l.ended
}

func inMS(d time.Duration) analysis.MS { return analysis.MS(float64(d) / float64(time.Millisecond)) }

// add adds the changes since the previous view to the bin at the given time.
func (g *liveTrial) add(at time.Duration, v *watch.View) {
	nan := analysis.MS(math.NaN())
	for len(g.Timeline) <= int(at/liveBin) {
		g.Timeline = append(g.Timeline, analysis.Bin{P50: nan, P99: nan, Max: nan})
	}
	bin := &g.Timeline[int(at/liveBin)]
	bin.Due += uint32(v.Measured.Due - g.last.Due)
	bin.Done += uint32(v.Measured.OK - g.last.OK)
	bin.Good += uint32(v.Measured.Good - g.last.Good)
	g.last = v.Measured
	for step, f := range v.Faults {
		i, on := g.since[f.Name]
		if f.InForce > 0 && !on {
			i = len(g.Episodes)
			g.since[f.Name] = i
			g.Episodes = append(g.Episodes, analysis.Episode{Step: step, Fault: f.Name, Start: inMS(at)})
		}
		if f.InForce > 0 || on {
			e := &g.Episodes[i]
			e.HealFrom, e.End, e.Until = inMS(at), inMS(at), inMS(at)
		}
		if f.InForce == 0 {
			delete(g.since, f.Name)
		}
	}
	g.led = g.led || slices.ContainsFunc(v.Nodes, func(n watch.Node) bool { return n.Leads || n.Leader != "" })
	for i := range v.Nodes {
		g.role(&v.Nodes[i], inMS(at))
	}
}

// role extends the node's current role or starts a new one. Until some node has been the leader, the
// system may be leaderless, so nodes are shown as up.
func (g *liveTrial) role(n *watch.Node, at analysis.MS) {
	is := analysis.RoleUp
	if g.led {
		is = analysis.RoleNoLeader
	}
	switch {
	case n.Down:
		is = analysis.RoleDown
	case n.Leads:
		is = analysis.RoleLeads
	case n.Leader != "":
		is = analysis.RoleFollows
	}
	i := slices.IndexFunc(g.Roles, func(r analysis.NodeRoles) bool { return r.Node == n.Name })
	if i < 0 {
		i = len(g.Roles)
		g.Facts.Nodes = append(g.Facts.Nodes, n.Name)
		g.Roles = append(g.Roles, analysis.NodeRoles{Node: n.Name, Spans: []analysis.RoleSpan{{Role: is}}})
	}
	r := &g.Roles[i]
	if last := &r.Spans[len(r.Spans)-1]; last.Role == is {
		last.To = at
		return
	}
	r.Spans = append(r.Spans, analysis.RoleSpan{From: r.Spans[len(r.Spans)-1].To, To: at, Role: is})
}

// snapshot returns a copy that later updates do not change.
func (g *liveTrial) snapshot() *analysis.Summary {
	s := g.Summary
	s.Timeline, s.Episodes, s.Roles, s.Facts.Nodes = slices.Clone(s.Timeline), slices.Clone(s.Episodes), slices.Clone(s.Roles), slices.Clone(s.Facts.Nodes)
	s.ByNode = slices.Clone(s.ByNode)
	for i := range s.Roles {
		s.Roles[i].Spans = slices.Clone(s.Roles[i].Spans)
	}
	return &s
}
