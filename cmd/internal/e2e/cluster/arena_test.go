package cluster_test

import (
	"bufio"
	"context"
	"fmt"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/netio/client"
)

// TestArena plays the arena example with Nakama's client: one bot per node, and a player named Ada in Chromium. The
// cheating bot must be kicked. When the match's node is killed, players on other nodes must be notified once and keep
// playing.
func TestArena(t *testing.T) {
	// Not parallel: other clusters would take the CPU time that the match and the browser need for 20 ticks a second.
	program.Run(t, "script", "test", example+"/arena/modules")
	ctx, stop := context.WithTimeout(t.Context(), 3*program.Patience) // covers all the steps together
	defer stop()
	b, err := browser.Open(ctx, example, "")
	needs.Met(t, err)
	defer b.Close()
	o := startCluster(t, "--script-dir", example+"/arena/modules")
	program.Must(t, o.AwaitBalanced(ctx, 2)) // rebalancing later could move the match to another node
	backend, err := o.Dial(ctx, 0, client.Options{})
	program.Must(t, err)
	defer backend.Close()
	name, err := backend.CallFunction(ctx, "arena_find", "")
	program.Must(t, err)
	var nodes []string
	for _, n := range o.Nodes {
		nodes = append(nodes, "http://"+n.Place.Client)
	}
	// A killed node closes its sockets. With a short ping timeout, players would also leave a node that is only busy.
	pingTimeout := fmt.Sprint(program.Patience.Milliseconds())
	opens := func(node int) arenaPage {
		asked := url.Values{"name": {"ada"}, "match": {name}, "node": {nodes[node]}, "ping-timeout": {pingTimeout}}
		page, err := b.Page(b.URL("arena/arena.html?" + asked.Encode()))
		program.Must(t, err)
		ada := arenaPage{t, page}
		ada.runs()
		return ada
	}
	at := (o.runsTheMatch() + 1) % 3
	ada := opens(at)
	bots := startArenaBots(ctx, t, append([]string{"--match", name, "--ping-timeout", pingTimeout}, nodes...))
	bots.await(`bot1: sent off`, `"name":"cheat`)
	ada.until(`news.innerText.includes('is sent off') && !field.innerText.includes('cheat')`)
	ada.until(`/bot\d [1-9]/.test(field.innerText)`) // wait until a bot has collected a coin
	ada.ticksOn(20)                                  // wait 20 ticks so that the match saves a checkpoint

	host := o.runsTheMatch()
	for ; host == at; host = o.runsTheMatch() { // keep Ada off the match's node, which can change under load
		at = (host + 1) % 3
		ada = opens(at)
		ada.ticksOn(20)
	}
	o.Nodes[host].Kill()
	t.Logf("node %d runs the match, and is killed", host+1)
	stayed := []string{fmt.Sprint("bot", (host+1)%3+1), fmt.Sprint("bot", (host+2)%3+1)}
	for _, bot := range stayed {
		t.Log(bots.await(bot + ": goes on"))
	}
	t.Log(bots.await(fmt.Sprint("bot", host+1, ": joined"), nodes[(host+1)%3]))
	ada.until(`news.innerText.includes('goes on from')`)
	ada.runs()
	// The field must show four players and the coin, but not the kicked cheater.
	ada.until(`field.children.length === 5 && /bot\d [1-9]/.test(field.innerText)`)
	ada.ticksOn(10)
	ada.until(`news.innerText.match(/goes on from/g).length === 1 && !/Error|http.*: /.test(news.innerText)`)
	bots.end()
	for _, bot := range stayed {
		for what, want := range map[string]int{"joined": 1, "sent off": 1, `resumed {"reason":"resumed"`: 1,
			"lost": 0, "error": 0} {
			if got := strings.Count(strings.Join(bots.said, "\n"), bot+": "+what); got != want {
				t.Errorf("%s: %s: %d times, want %d; the bots said %q", bot, what, got, want, bots.said)
			}
		}
	}
}

// runsTheMatch returns the index of the node that runs the only match.
func (o *testCluster) runsTheMatch() (host int) {
	program.Eventually(o.T, "one node runs the match", func() bool {
		running := 0.0
		for i, n := range o.Nodes {
			if m, _ := n.Metrics(o.Context()); m["throng_matches_running"] > 0 {
				host, running = i, running+m["throng_matches_running"]
			}
		}
		return running == 1
	})
	return host
}

// arenaBots is the example's bot process and its output so far.
type arenaBots struct {
	*testing.T
	lines *bufio.Scanner
	said  []string
	stop  func()
}

func startArenaBots(ctx context.Context, t *testing.T, args []string) *arenaBots {
	ctx, stop := context.WithCancel(ctx)
	cmd := exec.CommandContext(ctx, "node", append([]string{example + "/arena/bots.mjs"}, args...)...)
	out, err := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	program.Must(t, err, cmd.Start())
	t.Cleanup(func() { stop(); _ = cmd.Wait() })
	return &arenaBots{T: t, lines: bufio.NewScanner(out), stop: stop}
}

// await waits for a line of the bots' output that contains all the given strings, and returns that line.
func (b *arenaBots) await(parts ...string) string {
	b.Helper()
	for i := 0; ; i++ {
		if i == len(b.said) {
			if !b.lines.Scan() {
				b.Fatalf("no line has %q: %q", parts, b.said)
			}
			b.said = append(b.said, b.lines.Text())
		}
		if !slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(b.said[i], p) }) {
			return b.said[i]
		}
	}
}

func (b *arenaBots) end() {
	for b.stop(); b.lines.Scan(); {
		b.said = append(b.said, b.lines.Text())
	}
}

// arenaPage is a player's browser page. Scripts access its elements as globals named by their ids.
type arenaPage struct {
	*testing.T
	page *browser.Page
}

func (p arenaPage) until(condition string) {
	p.Helper()
	if _, err := p.page.Until("window.news && ("+condition+") && 'yes'", program.Patience); err != nil {
		shown, _ := p.page.Eval("document.body.innerText")
		p.Fatalf("%s: %v; the page shows:\n%s", condition, err, shown)
	}
}

func (p arenaPage) ticksOn(n int) {
	p.Helper()
	p.until(`window.since = 1 + Number(tick.innerText)`)
	p.until(fmt.Sprint(`Number(tick.innerText) > since + `, n))
}

// runs moves the mouse pointer to a nearby position on the field, and waits until the player's figure has followed it.
func (p arenaPage) runs() {
	p.Helper()
	p.until(`field.querySelector('.me')`)
	p.until(`window.goal = ((x) => x + (x < 50 ? 12 : -12))(parseFloat(field.querySelector('.me').style.left)),
		((r) => field.dispatchEvent(new PointerEvent('pointermove', {clientX: r.left + r.width * goal / 100,
			clientY: r.top + r.height * parseFloat(field.querySelector('.me').style.top) / 100})))(
			field.getBoundingClientRect())`)
	p.until(`Math.abs(parseFloat(field.querySelector('.me').style.left) - goal) < 1`)
}
