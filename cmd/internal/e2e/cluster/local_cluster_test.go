package cluster_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

// freePortRange returns the first port of a free range for n nodes.
func freePortRange(t *testing.T, n int) int {
	var above []int
	for i := range n {
		above = append(above, i*process.PortsApart, i*process.PortsApart+1, i*process.PortsApart+2)
	}
	return program.FreePorts(t, above...)
}

// localCluster runs throng cluster with three nodes and parses its text output.
type localCluster struct {
	t     *testing.T
	dir   string
	lines chan string
	addrs []string
	kills []string // the printed shell command that kills each node
}

// nodeRow matches a row of the printed node table.
var nodeRow = regexp.MustCompile(`^\d +127.*(kill -9 .*)`)

// startLocalCluster runs throng cluster until the test ends.
func startLocalCluster(t *testing.T, dir string, port int, flags ...string) *localCluster {
	t.Helper()
	cmd := exec.Command("throng", "cluster", "--dir", dir, "--port", strconv.Itoa(port),
		"--revive", "500ms")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Stderr = os.Stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	wait, err := program.StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	c := &localCluster{t: t, dir: dir, lines: make(chan string, 1000)}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		for range c.lines {
		}
		if err := wait(); err != nil {
			t.Errorf("throng cluster ended with %v", err)
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "*.pid")); len(left) > 0 {
			t.Errorf("%q name processes that are gone", left)
		}
	})
	go func() {
		defer close(c.lines)
		for out := bufio.NewScanner(stdout); out.Scan(); {
			c.lines <- out.Text()
		}
	}()
	c.addrs = strings.Split(c.until("ready client="), ",")
	if len(c.addrs) != 3 || len(c.kills) != 3 {
		t.Fatalf("throng cluster runs %q, to be ended with %q", c.addrs, c.kills)
	}
	return c
}

// until reads up to a line that contains text and returns the rest of that line.
func (c *localCluster) until(text string) string {
	c.t.Helper()
	late := time.NewTimer(program.Patience)
	defer late.Stop()
	for {
		select {
		case line, ok := <-c.lines:
			if !ok {
				c.t.Fatalf("throng cluster ended without a line that has %q", text)
			}
			if found := nodeRow.FindStringSubmatch(line); found != nil {
				c.kills = append(c.kills, found[1])
			}
			if _, rest, found := strings.Cut(line, text); found {
				return strings.TrimSpace(rest)
			}
		case <-late.C:
			c.t.Fatalf("throng cluster prints no line that has %q", text)
		}
	}
}

func (c *localCluster) key() string {
	c.t.Helper()
	key, err := secret.Server.Read(filepath.Join(c.dir, "keys", secret.Server.Base))
	if err != nil {
		c.t.Fatal(err)
	}
	return key
}

// dial connects to the given node, with the others as fallbacks.
func (c *localCluster) dial(number int, who client.Credential) *client.Client {
	c.t.Helper()
	o := client.Options{Credential: who, First: c.addrs[number-1]}
	p, err := client.Dial(c.t.Context(), strings.Join(c.addrs, ","), o)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = p.Close() })
	return p
}

// visit keeps logging players in at one node, without fallbacks, until stop is called. A login during a leader election
// must wait for the new leader instead of failing immediately.
func (c *localCluster) visit(number int) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var visitors sync.WaitGroup
	for i := range 8 {
		visitors.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				begin := time.Now()
				p, err := client.Dial(c.t.Context(), c.addrs[number-1], client.Options{
					Credential: client.Custom(fmt.Sprintf("visitor-%d-%d-%d", number, i, n)), HelloIn: program.Patience,
				})
				switch {
				case err == nil:
					_ = p.Close()
				case fault.Of(err).Unknown && time.Since(begin) < 5*time.Second:
					c.t.Errorf("login at node %d: %v", number, err)
				}
			}
		})
	}
	stop = func() {
		cancel()
		visitors.Wait()
	}
	c.t.Cleanup(stop)
	return stop
}

// kill kills a node with the shell command that 'throng cluster' printed for it.
func (c *localCluster) kill(number int) {
	c.t.Helper()
	if said, err := exec.Command("sh", "-c", c.kills[number-1]).CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v: %s", c.kills[number-1], err, said)
	}
	c.until(fmt.Sprintf("node %d exited (signal: killed)", number))
}

// revived waits until a node that was killed serves again.
func (c *localCluster) revived(number int) {
	c.t.Helper()
	c.until(fmt.Sprintf("node %d is serving again", number))
}
