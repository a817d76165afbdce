package cluster_test

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
)

func readmeModule(t *testing.T) string {
	for _, p := range page.All(t, program.Root(t)) {
		for _, b := range p.Blocks {
			if p.Path == "README.md" && b.Word == "module" {
				return b.Text
			}
		}
	}
	t.Fatal("the README has no module")
	return ""
}

// TestReadmeGame plays the README's game in Chromium, on three nodes without a database. A player moves to a new tab,
// new code is deployed, and the match's node is killed. The timer that was set before all that ends the match.
func TestReadmeGame(t *testing.T) {
	t.Parallel()
	b, err := browser.Open(context.WithoutCancel(t.Context()), example, "")
	needs.Met(t, err)
	t.Cleanup(b.Close)
	project, modules := t.TempDir(), t.TempDir()
	program.Run(t, "init", project) // for the SDK
	write := func(path, text string) { program.Must(t, os.WriteFile(path, []byte(text), 0o600)) }
	code := strings.Replace(readmeModule(t), "after(30,", "after(75,", 1) // for a busy machine
	write(filepath.Join(modules, "main.ts"), code)
	o := startCluster(t, "--script-dir", modules)

	html := filepath.Join(project, "web", "readme.html")
	write(html, fmt.Sprintf(`<script src="throng.js"></script><script type="module">
		const client = await Throng.connect(%q, {device: "readme-player-" + location.search});
		window.match = await client.play("race");
		window.own = () => match.shared.runners[client.userId].x;
		match.on("close", (ending) => window.result = ending.result);
	</script>`, strings.Join(o.Addrs(), ",")))
	open := func(name string) racer {
		r := openRacer(t, b, (&url.URL{Scheme: "file", Path: html, RawQuery: name}).String())
		r.until(`window.own?.() >= 0`)
		return r
	}
	ada, bo := open("ada"), open("bo")
	ada.do(`for (let i = 0; i < 3; i++) match.send("step")`)
	ada.until(`own() === 3`)
	id := ada.do(`match.id`)

	ada.do(`location.href = "about:blank"`)
	ada = open("ada")
	ada.until(fmt.Sprintf(`match.id === %q && own() === 3`, id))
	t.Log("Ada has her seat and her steps in a new tab")

	write(filepath.Join(modules, "main.ts"), strings.Replace(code, "winner: null", `winner: "nobody"`, 1))
	o.reloadSays(0, "node 3 runs version 2")
	host := o.runsTheMatch()
	o.Nodes[host].Kill()
	t.Logf("deployed new code, and killed node %d, which ran the match", host+1)

	for _, r := range []racer{ada, bo} {
		r.until(`(match.send("step"), new Promise((wait) => setTimeout(wait, 500)).then(() => own() > 3))`)
	}
	for _, r := range []racer{ada, bo} {
		r.until(`window.result === '{"winner":null}'`)
	}
	t.Log("the timer fired in the match's own code, and both pages have the result", ada.do(`result`))
}
