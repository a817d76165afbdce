package docs

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/client"
)

// exampleNode is the directory of the Node.js example client.
const exampleNode = "../../../../docs/examples/node"

const exampleRoom = "lobby"

// TestNodeExample runs the example Node.js client against a server and against recorded protocol messages. This shows
// that docs/protocol.md is enough to write a correct client.
func TestNodeExample(t *testing.T) {
	needsNode(t)
	t.Parallel()
	dir := t.TempDir()
	addr := program.Serve(t, dir)
	for range 2 { // leftover data must not break a second run
		runNode(t, "chat.mjs", "ws://"+addr, "--server-key-file", filepath.Join(dir, "server.key"))
	}
	runNode(t, "vectors.mjs")
}

// TestNodeExampleHearsOfAReset checks that the client keeps receiving a room's messages after the server loses its
// data.
func TestNodeExampleHearsOfAReset(t *testing.T) {
	needsNode(t)
	t.Parallel()
	readExample(t, "room.mjs")
	var addr string
	var prints func(t *testing.T, lines ...string)
	t.Run("before", func(before *testing.T) {
		addr = program.Serve(before, before.TempDir())
		prints = nodeListens(t, addr)
		prints(before, "here")
		greet(before, addr, 2)
		prints(before, "1 hello", "2 hello")
	})
	program.Serve(t, t.TempDir(), "--client-addr", addr)
	greet(t, addr, 3) // send more messages than before, so that sequence numbers do not reveal the data loss
	prints(t, "reset above 0", "1 hello", "2 hello", "3 hello")
}

// nodeListens starts a Node.js client that prints a room's messages, and returns a function that checks its next lines.
func nodeListens(t *testing.T, addr string) func(*testing.T, ...string) {
	t.Helper()
	folder, err := filepath.Abs(exampleNode)
	program.Must(t, err)
	ctx, stop := context.WithTimeout(t.Context(), program.Patience)
	t.Cleanup(stop)
	cmd := exec.CommandContext(ctx, "node", "--input-type=module", "-e", fmt.Sprintf(`
		const [{ Client }, { Room }] = [await import(%q), await import(%q)];
		const c = await Client.connect('ws://%s', 'custom', 'player-node');
		await Room.join(c, %q, {
			message: (m) => console.log(m.seq, m.content),
			reset: (kept) => console.log('reset above', kept),
		});
		console.log('here');`, folder+"/throng.mjs", folder+"/room.mjs", addr, exampleRoom))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	program.Must(t, err)
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	said := bufio.NewScanner(out)
	return func(t *testing.T, lines ...string) {
		t.Helper()
		for _, line := range lines {
			if said.Scan(); said.Text() != line {
				t.Fatalf("the client prints %q, want %q; %v", said.Text(), line, ctx.Err())
			}
		}
	}
}

// greet sends "hello" to exampleRoom the given number of times.
func greet(t *testing.T, addr string, times int) {
	t.Helper()
	c, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Custom("player-go")})
	program.Must(t, err)
	defer c.Close()
	r, err := c.Join(t.Context(), exampleRoom, client.JoinOptions{})
	for i := 0; i < times && err == nil; i++ {
		_, err = r.Send(t.Context(), "hello")
	}
	program.Must(t, err)
}

// TestNodeExampleSaysWhatIsMissing checks that the example prints the README's install command if its packages are
// missing.
func TestNodeExampleSaysWhatIsMissing(t *testing.T) {
	needsNode(t)
	t.Parallel()
	const install = "npm ci --prefix docs/examples/node"
	if readme := readExample(t, "README.md"); !strings.Contains(readme, "\n"+install+"\n") {
		t.Errorf("the README does not say %q", install)
	}
	dir := t.TempDir()
	for _, name := range []string{"chat.mjs", "throng.mjs", "room.mjs", "package.json"} {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(readExample(t, name)), 0o600))
	}
	out, err := exec.Command("node", filepath.Join(dir, "chat.mjs")).CombinedOutput()
	if err == nil || !strings.Contains(string(out), install) {
		t.Errorf("without its packages it ended with %v and said\n%s", err, out)
	}
}

// runNode runs a file of the example, which must succeed.
func runNode(t *testing.T, file string, args ...string) {
	t.Helper()
	readExample(t, file)
	cmd := exec.Command("node", append([]string{filepath.Join(exampleNode, file)}, args...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("node %s ended with %v and said\n%s", file, err, out)
	}
}

// readExample returns one file of the Node.js example. It also reads the example's other files, because go test
// invalidates a cached result only if a file that the test opened has changed.
func readExample(t *testing.T, name string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(exampleNode, "*.*"))
	program.Must(t, err)
	texts := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		program.Must(t, err)
		texts[filepath.Base(file)] = string(text)
	}
	if texts[name] == "" {
		t.Fatalf("there is no %s in %s", name, exampleNode)
	}
	return texts[name]
}

// needsNode skips the test if Node.js or the example's packages are missing. In CI it fails the test instead, because
// .ci/test-needs should have installed them.
func needsNode(t *testing.T) {
	t.Helper()
	_, err := exec.LookPath("node")
	if err == nil {
		_, err = os.Stat(filepath.Join(exampleNode, "node_modules", "ws"))
	}
	if err != nil {
		needs.Met(t, fmt.Errorf("%w: run .ci/test-needs", err))
	}
}
