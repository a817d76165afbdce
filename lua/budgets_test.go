package lua_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/storage"
)

// exhausted returns an option under which the named budgets refuse every call.
func exhausted(t *testing.T, names ...string) func(*script.Options) {
	set := budget.NewSet(clock.Real(), 1)
	for _, name := range names {
		if _, err := set.Get(budget.Options{Name: name, Running: 1}).Enter(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return func(o *script.Options) { o.Budgets, o.Web.Hosts = set, []string{"127.0.0.1"} }
}

func TestRefusalIsRetryableOnlyWithoutSideEffects(t *testing.T) {
	shop := httptest.NewServer(http.NotFoundHandler())
	defer shop.Close()
	w, _ := startLogged(t, `local function ask(_, url) nk.http_request(url, "GET", {}) end
		local object = {{collection = "c", key = "k", value = {}}}
		nk.register_rpc(ask, "asks")
		nk.register_rpc(function() nk.bcrypt_hash("secret") end, "hashes")
		nk.register_rpc(function(...) nk.storage_read(object) ask(...) end, "reads")
		nk.register_rpc(function(...) nk.storage_write(object) ask(...) end, "writes")
		nk.register_rpc(function(...) pcall(ask, ...) error("another") end, "catches")
		nk.register_rpc(function() end, "full")`,
		exhausted(t, "host "+shop.Listener.Addr().String(), "bcrypt", "rpc full"))
	for name, retry := range map[string]bool{
		"asks": true, "hashes": true, "reads": true, "full": true, "writes": false, "catches": false,
	} {
		_, err := w.Runtime.Call(t.Context(), &grid.Caller{Server: true}, name, shop.URL, "")
		if e := fault.Of(err); err == nil || (e.Retry > 0) != retry || (e.Code == fault.Unavailable) != retry {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOverloadedAfterHookRefusesTheRequest(t *testing.T) {
	w, _ := startLogged(t, `nk.register_req_after(function() end, "WriteStorageObjects")
		nk.register_rpc(function() return tostring(#nk.storage_list(nil, "c", 10)) end, "count")`,
		exhausted(t, "after writestorageobjects"))
	hooks, err := w.Runtime.Hooks()
	if err != nil || w.Calls.SetHooks(hooks) != nil {
		t.Fatal(err)
	}
	_, err = w.Calls.Call(t.Context(), grid.Caller{User: grid.ID{1}}, storage.Write.Kind, &storage.WriteRequest{
		Objects: []storage.Object{{Collection: "c", Key: "k", Value: "{}"}}})
	if n := w.Call("count", ""); fault.Of(err).Retry == 0 || n != "0" {
		t.Errorf("%s objects were stored: %v", n, err)
	}
}
