package nk

import (
	"context"
	"reflect"
	"strings"
	"testing"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/core/slot/slottest"
	script "github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/scripttest"
)

// declarationOf returns the script function whose declared writes a method of Module shares.
func declarationOf(method string) (script.Function, bool) {
	switch method {
	case "Attach", "GetFleetManager", "GetFleetManagerByName", "InStep", "PurchaseGranted", "PurchaseQuantity":
		return script.Function{Name: method, Writes: script.Nothing}, true
	case "ReadFile":
		method = "FileRead"
	case "MatchPlayExisting":
		method = "MatchPlay"
	}
	method = strings.TrimSuffix(method, "Striped")
	for _, family := range script.Families {
		for _, f := range family.Functions {
			if strings.EqualFold(strings.ReplaceAll(f.Name, "_", ""), method) {
				return f, true
			}
		}
	}
	return script.Function{}, false
}

// TestWritesAreDeclaredAndFound fails for a method without a declaration, and for one that is declared as recorded
// but whose writes no search finds.
func TestWritesAreDeclaredAndFound(t *testing.T) {
	w, m := scripttest.NewAudited(t, nil, nil), New(nil)
	m.Attach(Node{Host: w.Runtime.Host})
	user := slottest.SignUp(t, w.Calls, "ann").User.String()
	coins := map[string]int64{"coins": 1}
	payments := []*runtime.WalletUpdate{{UserID: user, Changeset: coins}}
	objects := []*runtime.StorageWrite{{Collection: "c", Key: "k", UserID: user, Value: "{}"}}
	slottest.Must(t, m.LeaderboardCreate(t.Context(), "top", false, "desc", "best", "", nil, true))
	slottest.Must(t,
		m.TournamentCreate(t.Context(), "cup", false, "desc", "best", "", nil, "", "", 0, 0, 0, 1e9, 0, 0, false, true))
	w.Audit.Check(script.Function{Name: "the setup", Writes: script.Boards}, "")

	written := map[string]script.Writes{}
	for _, c := range []struct {
		method string
		args   []any // nil, or a missing argument, is the zero value
	}{
		{"StorageWrite", []any{objects}},
		{"StorageWriteRetry", []any{[]*runtime.StorageRead{{Collection: "c", Key: "k", UserID: user}},
			func([]*api.StorageObject) ([]*runtime.StorageWrite, error) { return objects, nil }, 1}},
		{"StorageDelete", []any{[]*runtime.StorageDelete{{Collection: "c", Key: "k", UserID: user}}}},
		{"WalletUpdate", []any{user, coins, nil, true}},
		{"WalletsUpdate", []any{payments, true}},
		{"MultiUpdate", []any{nil, objects, nil, payments, true}},
		{"PurchaseGrant",
			[]any{&api.ValidatedPurchase{UserId: user, TransactionId: "t", ProductId: "p"}, coins, objects}},
		{"AccountImportId", []any{`{"account": {"user": {}, "wallet": "{\"coins\": 99}"}}`, user}},
		{"LeaderboardRecordWrite", []any{"top", user}},
		{"LeaderboardRecordSubmit", []any{"top", user}},
		{"LeaderboardRecordDelete", []any{"top", user}},
		{"LeaderboardDelete", []any{"top"}},
		{"TournamentRecordWrite", []any{"cup", user}},
		{"TournamentRecordSubmit", []any{"cup", user}},
		{"TournamentRecordDelete", []any{"cup", user}},
		{"TournamentDelete", []any{"cup"}},
	} {
		method := reflect.ValueOf(m).MethodByName(c.method)
		args := []reflect.Value{reflect.ValueOf(context.WithValue(t.Context(), FunctionKey{}, c.method))}
		for i := range method.Type().NumIn() - 1 {
			if i < len(c.args) && c.args[i] != nil {
				args = append(args, reflect.ValueOf(c.args[i]))
			} else {
				args = append(args, reflect.Zero(method.Type().In(i+1)))
			}
		}
		results := method.Call(args)
		if err := results[len(results)-1]; !err.IsNil() {
			t.Errorf("%s: %v", c.method, err)
		}
		f, _ := declarationOf(c.method)
		written[c.method] = w.Audit.Check(f, c.method)
	}
	for method := range reflect.TypeOf(m).Methods() {
		f, declared := declarationOf(method.Name)
		if !declared {
			t.Errorf("%s has no declared writes: add it to grid/script/nk/functions.go, or to declarationOf",
				method.Name)
		} else if f.Writes&script.Recorded&^written[method.Name] != 0 {
			t.Errorf("add a call of %s that makes each of its recorded writes", method.Name)
		}
	}
}
