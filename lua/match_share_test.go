package lua_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/share/sharetest"
)

func TestMatchShare(t *testing.T) {
	for code, want := range map[string]string{
		`s.all("a", {e = {}, l = {1, "\255"}, [-1] = true})`:         "{\"-1\":true,\"e\":{},\"l\":[1,\"\ufffd\"]}",
		`s.to({}, "a", 1) s.to(nil, "b", 1) s.to({me}, "c", 1)`:      `{"c":1}`,
		`s.to({[me] = true}, "a", 1)`:                                "expects a list of user ids",
		`local o = {} o.l = {o} s.all("a", o)`:                       "a.l[1] is a cycle",
		`pcall(s.all, "a", {f = print})`:                             `{"a":{"f":null}}; a.f is a function`,
		`s.all("a", {x = 0/0})`:                                      `{"a":{"x":null}}; a.x is NaN`,
		`s.all("a", {[-1] = 1, ["-1"] = 2})`:                         `a has the key "-1" twice`,
		`local o = {} for i = 1, 60 do o = {o, o} end s.all("a", o)`: "makes the part larger",
	} {
		open, _ := openMatch(t, fmt.Sprintf(`function M.match_share(_, s) local me = "%s" %s end`, grid.ID{}, code))
		h, err := open()
		if err == nil {
			_, err = h.Init(nil)
		}
		if err != nil {
			t.Fatal(err)
		} else if got := sharetest.Seen(h.(authoritative.Sharer).Share); !strings.Contains(got, want) {
			t.Errorf("%s: got %.300s, want %s", code, got, want)
		}
	}
}
