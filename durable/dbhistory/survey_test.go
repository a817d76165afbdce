package dbhistory

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/fault"
)

// sighting is what a node reports about other servers than the chosen one.
type sighting string

const (
	onlyChosen sighting = "no other server"
	beside     sighting = "a second server beside the chosen one"
	inItsPlace sighting = "a second server in place of the chosen one"
)

func (n *testNode) sighting() sighting {
	_, others := n.Servers()
	switch {
	case len(others) == 0:
		return onlyChosen
	case n.Status().Replaced:
		return inItsPlace
	}
	return beside
}

// awaitSighting waits for the node's own surveys.
func (n *testNode) awaitSighting(want sighting) {
	n.cluster.t.Helper()
	program.Eventually(n.cluster.t, "the node reports "+string(want), func() bool { return n.sighting() == want })
}

// wantSighting takes a survey at once, and checks the result.
func (n *testNode) wantSighting(want sighting) {
	t := n.cluster.t
	t.Helper()
	n.recordSurvey(*n.surveyKnown(t.Context()))
	if got := n.sighting(); got != want {
		t.Errorf("node %d reports %s, want %s", n.number, got, want)
	}
}

func (n *testNode) wantOnlyReads() {
	t := n.cluster.t
	t.Helper()
	before, err := n.count()
	program.Must(t, err)
	refusal, _ := errors.AsType[*fault.Error](n.write())
	after, err := n.count()
	program.Must(t, err)
	if after != before || refusal == nil || refusal.Code != fault.Unavailable || refusal.Unknown {
		t.Errorf("a doomed write returns %v, and adds %d rows", refusal, after-before)
	}
}

// fork starts a second primary with the present data of a server.
func fork(t *testing.T, server *postgres.Server) *postgres.Server {
	second := server.Copy(t)
	program.Must(t, second.Process.Start(t.Context()))
	return second
}

func TestNameMovesWhileConnectionsStay(t *testing.T) {
	t.Parallel()
	for kind, front := range map[string]func(*testing.T, *postgres.Server) string{
		"direct":    func(_ *testing.T, s *postgres.Server) string { return s.URL() },
		"PgBouncer": func(t *testing.T, s *postgres.Server) string { return s.Bouncer(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			c := newCluster(t)
			old := postgres.StartOwn(t)
			oldURL := front(t, old)
			name := postgres.NewRelay(t, oldURL)
			n := c.start(1, name.URL()+"&pool_max_conns=2")
			n.awaitWrite()
			next := old.Copy(t)
			next.Follow(t, old)
			nextURL := front(t, next)

			name.LeadTo(nextURL)
			n.wantSighting(onlyChosen) // a standby takes no writes
			n.awaitWrite()
			next.Promote(t)
			n.awaitSighting(inItsPlace)
			n.wantOnlyReads()

			name.LeadTo(oldURL)
			n.wantSighting(onlyChosen)
			n.awaitWrite()
			n.wantLoss(false)

			name.LeadTo(nextURL)
			old.Process.Stop()
			if kind == "PgBouncer" { // which would keep its clients waiting
				name.CloseConnections()
			}
			n.awaitWrite()
			n.wantLoss(true)
			n.wantSighting(onlyChosen)
		})
	}
}

func TestNodesResolveTheNameDifferently(t *testing.T) {
	c := newCluster(t)
	chosen := postgres.StartOwn(t)
	steady := c.start(1, postgres.NewRelay(t, chosen.URL()).URL())
	steady.awaitWrite()
	name := postgres.NewRelay(t, chosen.URL())
	misled := c.start(2, name.URL())
	misled.awaitWrite()

	second := fork(t, chosen)
	copied := execute(t, second.URL(), "SELECT FROM coins")
	name.LeadTo(second.URL())
	misled.wantSighting(inItsPlace)
	steady.wantSighting(onlyChosen)
	name.CloseConnections()
	misled.awaitRefusal(InUse)
	steady.awaitWrite()

	name.LeadTo(chosen.URL())
	misled.awaitWrite()
	misled.wantSighting(onlyChosen)
	misled.wantLoss(false)
	if rows := execute(t, second.URL(), "SELECT FROM coins"); rows != copied {
		t.Errorf("the second server has taken %d writes", rows-copied)
	}
}

func TestFormerPrimaryAtAnotherAddressOfTheName(t *testing.T) {
	c := newCluster(t)
	old := postgres.StartOwn(t)
	next := old.Copy(t)
	next.Follow(t, old)
	var addresses atomic.Pointer[[]string]
	oldAddress := postgres.NewRelay(t, old.URL()).Address()
	addresses.Store(&[]string{oldAddress, postgres.NewRelay(t, next.URL()).Address()})
	c.lookUp = func(context.Context, string) ([]string, error) { return *addresses.Load(), nil }
	const url = "postgres://throng@db.invalid/postgres?sslmode=disable"
	n := c.start(1, url)
	n.awaitWrite()
	old.Process.Stop()
	next.Promote(t)
	n.awaitWrite()

	program.Must(t, old.Process.Start(t.Context()))
	n.wantSighting(beside)
	n.awaitWrite() // the cluster would never move back
	n.end()
	next.Process.Stop()
	n = c.start(1, url)
	n.awaitRefusal(Superseded)
	n.wantLoss(false)

	addresses.Store(&[]string{oldAddress}) // the operator accepts the loss
	n.awaitWrite()
	n.wantLoss(true)
}

func TestBalancerWithTwoPrimariesIsReportedSteadily(t *testing.T) {
	c := newCluster(t)
	chosen := postgres.StartOwn(t)
	balancer := postgres.NewRelay(t, chosen.URL())
	n := c.start(1, balancer.URL())
	n.awaitWrite()
	n.stop() // the test takes the surveys from here on
	n.running.Wait()
	balancer.LeadTo(chosen.URL(), fork(t, chosen).URL())
	n.recordSurvey(*n.surveyKnown(t.Context())) // one of two surveys meets the second server
	for range 4 {
		n.wantSighting(beside)
		if n.CheckWrite() == nil {
			t.Error("the node would write beside a second primary")
		}
	}
}

func TestServerWithoutAFreeConnection(t *testing.T) {
	c := newCluster(t)
	chosen := postgres.StartOwn(t)
	name := postgres.NewRelay(t, chosen.URL())
	execute(t, chosen.URL(), "CREATE ROLE game LOGIN CONNECTION LIMIT 1")
	execute(t, chosen.URL(), "GRANT ALL ON SCHEMA public TO game")
	n := c.start(1, name.URL()+"&user=game")
	n.awaitWrite()
	if servers := n.visitHosts(t.Context()); len(servers) > 0 {
		t.Fatal("the server has a free connection")
	}
	n.wantSighting(onlyChosen)
	n.awaitWrite()

	name.LeadTo(fork(t, chosen).URL())
	n.wantSighting(inItsPlace)
	if n.CheckWrite() == nil {
		t.Error("the node would write to a server that has been replaced")
	}
	n.wantLoss(false)
}

func TestRestartedServerIsNotASecondOne(t *testing.T) {
	c := newCluster(t)
	server := postgres.StartOwn(t)
	n := c.start(1, server.URL())
	n.awaitWrite()
	n.stop() // the test takes the steps from here on
	n.running.Wait()
	server.Process.Stop()
	program.Must(t, server.Process.Start(t.Context()))
	n.surveyed.Store(n.surveyKnown(t.Context())) // before the node has noticed the restart
	program.Eventually(t, "the node serves again", func() bool {
		serves := n.step(t.Context()) == serving
		if n.Status().Serving && n.sighting() != onlyChosen {
			t.Fatalf("the node reports %s", n.sighting())
		}
		return serves
	})
	n.wantLoss(false)
}

// The two servers stand for two nodes of CockroachDB, which have started at different times.
func TestNodesOfCockroachAreOneServer(t *testing.T) {
	c := newCluster(t)
	disguise := func(server *postgres.Server) string {
		proxy, url := postgres.AsCockroach(t, server.URL())
		proxy.Up(t)
		return url
	}
	first := postgres.StartOwn(t)
	balancer := postgres.NewRelay(t, disguise(first))
	n := c.start(1, balancer.URL())
	n.awaitWrite()
	balancer.LeadTo(disguise(fork(t, first)))
	if servers := n.visitHosts(t.Context()); len(servers) != 1 {
		t.Fatalf("the survey finds %+v", servers)
	}
	n.wantSighting(onlyChosen)
}
