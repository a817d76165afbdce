package staff

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

// recipe returns the arguments with which a target of the Makefile runs throng.
func recipe(t *testing.T, target string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(program.Root(t), "Makefile"))
	program.Must(t, err)
	found := regexp.MustCompile(`\n` + target + `:.*\n\tbin/throng (.*)`).FindSubmatch(text)
	if found == nil {
		t.Fatalf("make %s does not run throng", target)
	}
	return string(found[1])
}

// printedLink runs throng until the test ends, and returns the parts of the login link that it prints.
func printedLink(t *testing.T, args string) (addr, path, secret string) {
	t.Helper()
	cmd := exec.Command(program.Path(t), strings.Fields(args)...)
	cmd.Dir = t.TempDir()
	out, err := os.Create(filepath.Join(cmd.Dir, "output"))
	program.Must(t, err)
	defer out.Close()
	cmd.Stdout, cmd.Stderr = out, out
	wait, err := program.StartChild(cmd)
	program.Must(t, err)
	var text []byte
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		t.Logf("throng %s ended with %v, and printed:\n%s", args, wait(), text)
	})
	link := regexp.MustCompile(`console http://([^/]+)(/\S+)#link=(\S+)\n`)
	program.Eventually(t, "a link is printed", func() bool {
		text, _ = os.ReadFile(out.Name())
		return link.Match(text)
	})
	parts := link.FindStringSubmatch(string(text))
	return parts[1], parts[2], parts[3]
}

func TestPrintedLinksLogIn(t *testing.T) {
	var offsets []int
	for i := range 9 { // three nodes with three ports each
		offsets = append(offsets, i/3*process.PortsApart+i%3)
	}
	for name, args := range map[string]string{
		"make run":     recipe(t, "run") + " --client-addr 127.0.0.1:0 --http-addr 127.0.0.1:0 --peer-addr 127.0.0.1:0",
		"make cluster": fmt.Sprint(recipe(t, "cluster"), " --port ", program.FreePorts(t, offsets...)),
		"demo":         "demo --bots 4",
		"demo cluster": "demo --bots 4 --nodes 2",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			addr, path, secret := printedLink(t, args)
			browser := new(admintest.Node).Browser().At(addr)
			if a := browser.Do(t, "GET", path, ""); a.Status != 200 || !strings.Contains(a.Body, "<script") {
				t.Errorf("the link opens %d %.200s", a.Status, a.Body)
			}
			admintest.Must(t, browser, access.UseLink, &access.UseLinkRequest{Link: secret})
			if me := admintest.Must(t, browser, access.GetMe, none); me.Role != route.Admin {
				t.Errorf("the link logs in as %+v", me)
			}
		})
	}
}
