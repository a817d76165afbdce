package nk_test

import (
	"os"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/lua/luatest"
)

// TestModulesAsGuidesHaveThem runs Lua modules that are written like the examples in Nakama's documentation.
func TestModulesAsGuidesHaveThem(t *testing.T) {
	files := luatest.Function(`return (nk.authenticate_custom("player-ada"))`)
	for _, name := range []string{"daily.lua", "main.lua"} {
		source, err := os.ReadFile("testdata/guides/" + name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(source)
	}
	w := luatest.New(t, files)
	ada, err := grid.ParseID(w.Call("test", ""))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range [][3]string{
		{"claim_daily", "", `{"coins":500}`},
		{"buy", `{"item": "sword"}`, "380 left, 1 sold"},
		{"buy", `{"item": "sword"}`, "260 left, 2 sold"},
		{"open_mail", "", "Your reward: true"},
		{"found_clan", "Owls", "level 2, a season of 7 days"},
	} {
		if got := w.CallAs(&grid.Caller{User: ada}, step[0], step[1]); got != step[2] {
			t.Errorf("%s returns %s, want %s", step[0], got, step[2])
		}
	}
}
