package bench

import (
	"os"
	"strings"
	"testing"
)

func TestInvalidFlagsAreNamed(t *testing.T) {
	for _, variable := range os.Environ() { // a benchmark that begins to run clears the environment
		if name, value, _ := strings.Cut(variable, "="); name != "" {
			t.Setenv(name, value)
		}
	}
	for _, c := range []struct{ args, says string }{
		{"chat --protocol json --seconds 0 -o json", "--seconds 0"},
		{"chat --protocol json --nodes 3 --rate 5", "leave --nodes and --rate out"},
		{"chat --protocol xml", "want binary or json"},
		{"nemesis --nodes 2", "--nodes 2:"},
		{"nemesis --minutes 0", "--minutes 0:"},
		{"nemesis --minutes 1e12", "--minutes 1e+12:"},
		{"nemesis --minutes NaN", "--minutes NaN:"},
		{"nemesis --clients 0", "--clients 0:"},
		{"nemesis --break legs", "--break legs:"},
		{"match --authoritative --rate 0.5", "want a whole number"},
		{"scale --in-memory --kill", "one node"},
		{"scale --kill --nodes 2", "at least 3"},
		{"scale --machines 2", "needs --addr"},
		{"scale --sessions 100000000", "too many sockets"},
		{"scale --protocol json", "nakama, binary"},
		{"scale --name a.b", "--name"},
		{"scale --active NaN", "--active"},
		{"scale --population busy", "quiet, playing"},
		{"scale --overload", "need --population playing"},
		{"scale --matches relayed", "need --population playing"},
		{"scale --population playing --matches all", "mixed, relayed, authoritative"},
		{"scale --population playing --slow-function", "needs --overload"},
		{"scale --population playing --server ./missing", "--server: "},
		{"scale --population playing --kill", "--kill needs --population quiet"},
		{"scale --population playing --sessions 100000000", "open file limit"},
		{"all --full", "need each other"},
		{"all --full --nakama ./missing", "--nakama: "},
		{"all --full --nakama go --only T3", "cannot be combined"},
		{"chat --env =1", "--env"},
		{"aged --accounts 0", "--accounts 0:"},
		{"reshard --aged -1", "--aged -1:"},
		{"boards --nodes 3 --restarts 2", "single node"},
	} {
		cmd := New()
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(strings.Fields(c.args))
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", c.args, err, c.says)
		}
	}
}
