package gomodule_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// TestBindings builds a module for each later version of nakama-common, and plays it on three nodes.
func TestBindings(t *testing.T) {
	t.Run("v1.48.0", func(t *testing.T) { startBinding(t, "v1.48.0").logIn() })
	t.Run("v1.49.0", func(t *testing.T) {
		g := startBinding(t, "v1.49.0")
		ada := g.logIn()
		g.expect(0, ada, "POST rpc/buy", `""`, `200 .*true`)
		g.expect(1, ada, "POST rpc/buy", `""`, `200 .*false`)
		g.expect(2, ada, "GET account", "", `gems\\": ?100}`)
		g.expect(2, ada, "POST iap/purchase/validate", `{"provider":"shop","payload":{"order":"A1"}}`,
			`200 .*"store":100.*"seen_before":true,"provider":"shop"`)
		g.expect(0, ada, "POST iap/purchase/validate", `{"provider":"shop"}`, `^500`)
		g.expect(1, ada, "POST account/link/apple?import_email=true", `{"token":"t"}`, `400 .*t true`)
		g.expect(1, ada, "POST account/link/apple", `{"token":"pass"}`, `not configured`)
	})
}

// TestBindingsInModuleTests runs a module's own test with the tag of each later version of nakama-common.
func TestBindingsInModuleTests(t *testing.T) {
	for _, binding := range gobuild.Bindings[1:] {
		t.Run(binding.Common, func(t *testing.T) { runModuleTest(t, binding) })
	}
}

func runModuleTest(t *testing.T, binding gobuild.Binding) {
	const throng = "github.com/thronggrid/throng"
	root := program.Root(t)
	mod := goModFor(binding.Common) + "require " + throng + " v0.0.0\nreplace " + throng + " => " + root + "\n"
	dir := write(t, append(moduleFor(t, binding.Common), "go.mod", mod, "go.sum", read(t, root, "go.sum"),
		"main_test.go", read(t, "testdata/bindings/main_test.go"))...)
	test := command(t, dir, "go", "test", "-mod=mod", "-vet=off", "-v", "-tags", "pebblegozstd,"+binding.Tag)
	out, err := test.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("%v\n%s", err, out)
	}
}

// goModFor returns a go.mod that requires a version of nakama-common.
func goModFor(common string) string {
	return "module game\ngo 1.27.3\nrequire github.com/heroiclabs/nakama-common " + common + "\n"
}

// moduleFor returns the names and contents of a module's source files for a version of nakama-common.
func moduleFor(t *testing.T, common string) []string {
	return []string{"main.go", read(t, "testdata/bindings/main.go"),
		"version.go", read(t, "testdata/bindings", common+".go")}
}

type boundGame struct {
	*testing.T
	addrs []string
}

func startBinding(t *testing.T, common string) boundGame {
	binary, out, err := build(t, write(t, append(moduleFor(t, common), "go.mod", goModFor(common))...))
	if err != nil {
		t.Fatalf("%s%v", out, err)
	}
	c := program.StartCluster(t, program.Options{Binary: binary, Database: postgres.Start(t).Empty(t),
		Flags: []string{"--shards", "3", "--script-timeout", "1m"}})
	return boundGame{t, c.Addrs()}
}

// expect sends a request to a node, repeats it while the cluster is unavailable, and checks the reply.
// Without a token, it sends the API key.
func (g boundGame) expect(node int, token, request, body, pattern string) (reply string) {
	g.Helper()
	method, path, _ := strings.Cut(request, " ")
	program.Eventually(g, "the cluster answers", func() bool {
		reply = program.API(g.addrs[node], token).Do(g, method, "/v2/"+path, body).String()
		return !strings.HasPrefix(reply, "503")
	})
	if !regexp.MustCompile(pattern).MatchString(reply) {
		g.Fatalf("%s: got %s, want %s", request, reply, pattern)
	}
	return reply
}

// logIn tries the login provider, and returns a player's token.
func (g boundGame) logIn() string {
	const login = "POST account/authenticate"
	session := g.expect(0, "", login+"?username=ada", `{"provider":"discord","payload":{"id":"ada"}}`, "^200")
	ada := regexp.MustCompile(`"token":"([^"]*)"`).FindStringSubmatch(session)[1]
	g.expect(1, "", login+"?create=false", `{"provider":"alias","payload":{"id":"ada"}}`, "^200")
	g.expect(2, "", login+"?username=bob", `{"provider":"DISCORD","payload":{"id":"bob"}}`, "^200")
	g.expect(0, "", login, `{"provider":"discord","payload":{"id":"wrong"}}`, "401 .*the code is wrong")
	g.expect(0, "", login, `{"provider":"discord"}`, "500 .*the provider user ID is required")
	g.expect(1, ada, "GET friend", "", `"username":"bob"`)
	g.expect(2, ada, "POST rpc/about", `""`, "false ada true false")
	return ada
}
