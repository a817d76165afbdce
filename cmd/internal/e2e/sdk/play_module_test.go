package sdk_test

import (
	"database/sql"
	"os"
	"os/exec"
	"testing"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/golang"
)

// doubler is a Go match that answers a point with twice that point.
type doubler struct{ mirror }

type point struct {
	X float64 `json:"x"`
	N int     `msgpack:"n"`
}

func (doubler) MatchOffered() bool   { return true }
func (doubler) MatchMaxPlayers() int { return 1 }

func (doubler) MatchLoop(_ ctxT, _ logT, _ *sql.DB, _ nkT, d dispatchT, _ int64, s any, all []runtime.MatchData) any {
	for _, input := range all {
		var p point
		m, err := golang.ReadMessage(input)
		if err == nil {
			err = m.Decode(&p)
		}
		if err == nil {
			err = golang.SendMessage(d, "echo", point{2 * p.X, 2 * p.N}, input)
		}
		if err != nil {
			_ = golang.RejectMessage(d, input, m.Name, err)
		}
	}
	return s
}

func seatCaller(ctx ctxT, _ logT, _ *sql.DB, nk nkT, _ string) (string, error) {
	user := ctx.Value(runtime.RUNTIME_CTX_USER_ID).(string)
	id, err := nk.(golang.Seater).MatchPlay(ctx, "doubler", []string{user}, "", nil)
	return `"` + id[:min(36, len(id))] + `"`, err
}

func TestPlayInGo(t *testing.T) {
	serve := exec.Command(os.Args[0], program.ServeArgs(t.TempDir(), "--log-level", "error")...)
	addr, _ := program.StartCommand(t, serve)
	each(t, sdks, func(t *testing.T, d *driver) {
		ada, bo := d.connect(t, addr), d.connect(t, addr)
		id := ada.do("join", "play", "doubler", "")
		ada.gets(`"`+id+`"`, "call", "seat", "{}", "")
		if bo.do("join", "play", "doubler", "") == id {
			t.Error("two players have the only seat")
		}
		ada.do("tell", "double", `{"x":"text"}`)
		ada.do("tell", "double", `{"x":0.25,"n":-3}`)
		ada.do("send", "match", "-4", `["double", {"x": 2, "n": 1e2}]`)
		ada.sees("named echo ", `{"x":0.5,"n":-6}`, `{"x":4,"n":200}`)
		if errors := ada.events(`error the match has rejected the message "double": decode`); len(errors) != 1 {
			t.Errorf("the rejections are %q", errors)
		}
	})
}
