package sdk_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

var (
	randomSeed  = flag.Uint64("sdk.seed", 1, "the seed of TestRandomJoins")
	randomSteps = flag.Int("sdk.steps", 60, "its number of steps")
)

// TestRandomJoins joins, leaves and cancels at random while connections are cut. The server must then have the session
// in exactly the client's room, match and party, and these must work.
func TestRandomJoins(t *testing.T) { runScenarios(t, sdks, []scenario{{"seeded", sdks, randomJoins}}) }

func randomJoins(t *testing.T, d *driver, s *server) {
	r, random := newRelay(t, s.addr), rand.New(rand.NewPCG(*randomSeed, 0))
	p, kinds := d.connect(t, r.addr), []string{"room", "match", "party"}
	names, hosts := map[string][]string{}, map[string]*player{}
	for _, match := range []string{"", p.newDuel("plain")} {
		host, room := d.connect(t, s.addr), unique()
		host.do("join", "room", room, "")
		for i, name := range []string{room, host.do("join", "match", match, ""), host.do("join", "party", "", "open")} {
			names[kinds[i]], hosts[name] = append(names[kinds[i]], name), host
		}
	}
	joined, counts := map[string]string{}, map[string]int{}
	for step := range *randomSteps {
		var calls []*call
		for _, kind := range kinds {
			name, delay := names[kind][random.IntN(2)], fmt.Sprint(random.IntN(4)*random.IntN(4))
			switch choice := random.IntN(4); {
			case joined[kind] != "" && choice == 0:
			case joined[kind] != "":
				delete(joined, kind)
				calls = append(calls, p.start("leave", kind))
			case choice == 0:
				joined[kind], calls = name, append(calls, p.start("join", kind, name, ""))
			case choice == 1:
				calls = append(calls, p.start("cancelJoin", kind, name, delay, ""))
			default:
				joined[kind], calls = name, append(calls, p.start("cancelJoin", kind, name, delay, "again"))
			}
		}
		if random.IntN(8) == 0 {
			if counts["cut"]++; random.IntN(2) == 0 {
				r.mute()
			}
			time.Sleep(time.Duration(random.IntN(5000)) * time.Microsecond)
			r.cut()
			if time.Sleep(50 * time.Millisecond); d.isForGames() {
				p.do("wake", "") // skips the growing pause
			}
		}
		for _, c := range calls {
			c.value()
			counts[c.what.Do]++
		}
		if step%5 == 4 {
			s.checkJoined(p, joined, hosts)
		}
	}
	t.Logf("seed %d: %v, %d comparisons with the server", *randomSeed, counts, *randomSteps/5)
}

func (s *server) checkJoined(p *player, joined map[string]string, hosts map[string]*player) {
	var got, want []string
	for kind, name := range joined {
		want = append(want, kind+":"+name)
	}
	p.await(func() bool {
		list, err := s.backend.Sessions(p.t.Context(), session.ListRequest{User: id(p.user)})
		program.Must(p.t, err)
		got = nil
		for _, key := range list.Sessions[0].Keys {
			got = append(got, grid.StreamText([]byte(key)))
		}
		return slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)))
	}, func() string { return fmt.Sprintf("the server has %q, and the client %q", got, want) })
	for kind, name := range joined {
		if p.hasMembers(kind, p, hosts[name]); kind == "room" {
			text := unique()
			p.sees("message "+p.do("say", text)+" "+text, "")
		} else {
			p.playsWith(hosts[name], kind)
			hosts[name].playsWith(p, kind)
		}
	}
}
