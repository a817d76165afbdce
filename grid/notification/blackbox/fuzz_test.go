package notification_test

import (
	"context"
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// nobody is a grid.Calls whose slots have no sessions or accounts.
type nobody struct{ grid.Calls }

func (nobody) Random(b []byte) { b[0] = 1 }

func (nobody) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if kind != session.KindUsers {
		return account.New().Query(kind, body, nil)
	}
	return pack.AppendArray(pack.AppendArray(nil, 1), 0), nil
}

// FuzzRequests checks that arbitrary requests never cause an internal error.
func FuzzRequests(f *testing.F) {
	for kind, r := range map[grid.Kind]grid.Request{
		notification.KindList:   &notification.ListRequest{User: ann.User, Limit: 3, Cursor: make([]byte, 8)},
		notification.KindDelete: &notification.DeleteRequest{User: ann.User, IDs: []grid.ID{{1}, {2}}},
		notification.KindSend: &notification.SendRequest{
			Users: []grid.ID{ann.User, bob.User}, Notification: sample("news")},
		notification.KindWithdraw: &notification.WithdrawRequest{ID: grid.ID{1}},
		notification.KindGet:      &notification.GetRequest{IDs: []grid.ID{{1}}},
		notification.KindEdit: &notification.EditRequest{
			Changes: []notification.Change{{ID: grid.ID{1}, Content: "{}"}}},
	} {
		f.Add(byte(kind-notification.KindList), r.Append(nil))
	}
	f.Fuzz(func(t *testing.T, kind byte, fields []byte) {
		n, in := 0, pack.NewCursor(fields)
		for ; in.Err() == nil && len(in.Rest()) > 0; n++ {
			in.Skip()
		}
		w := newWorldOver(t, nobody{})
		_, err := w.serve(&backend, notification.KindList+grid.Kind(kind)%6, n, fields)
		if code := fault.CodeOf(err); code != fault.OK && code != fault.InvalidArgument {
			t.Errorf("%x: %v", fields, err)
		}
	})
}

// bytesOf encodes a notification, by cutting it out of an encoded SendRequest.
func bytesOf(n notification.Notification) []byte {
	b := (&notification.SendRequest{Notification: n}).Append(nil)
	return b[1 : len(b)-1]
}

// FuzzEvent checks that decoded pushes survive an encoding round trip.
func FuzzEvent(f *testing.F) {
	news := sample("news")
	one := bytesOf(news)
	f.Add(append(pack.AppendArray(pack.AppendArray(nil, 1), 1), one...))
	f.Fuzz(func(t *testing.T, event []byte) {
		in := pack.NewCursor(event)
		all, err := notification.DecodeEvent(&in)
		if err != nil {
			return
		}
		again := pack.AppendArray(pack.AppendArray(nil, 1), len(all))
		for _, n := range all {
			again = append(again, bytesOf(n)...)
		}
		in = pack.NewCursor(again)
		if got, err := notification.DecodeEvent(&in); err != nil || !reflect.DeepEqual(got, all) {
			t.Errorf("%+v comes back as %+v, %v", all, got, err)
		}
	})
}
