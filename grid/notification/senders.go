package notification

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// Built-in notifications contain their sender's username, which must not outlive a rename or a
// deletion.

// deletedSender replaces the name of a deleted player.
const deletedSender = "A deleted player"

// aboutSender lists the notifications whose id depends on nothing but the sender.
var aboutSender = []func(grid.ID, string) *Notification{
	Chat, FriendRequest, FriendAccept, FriendJoined, FriendRemove}

func (n *Notification) namesSender() bool {
	return n.Sender != grid.ID{} && slices.Contains([]int{CodeChat, CodeFriendRequest,
		CodeFriendAccept, CodeGroupRequest, CodeFriendJoined, CodeFriendRemove}, n.Code)
}

// useCurrentNames replaces the senders' names in notifications that are being read. Imported ones
// cannot be found by their sender, so they are not rewritten when a name changes. Until the move
// from Nakama is finished, they stay as they were, so that the two servers can be compared.
func useCurrentNames(ctx context.Context, calls grid.Calls, all []Notification) error {
	accounts, moving := &account.Client{Calls: calls}, false
	imported := func(n Notification) bool { return n.namesSender() && !n.ID.IsDerived() }
	if slices.ContainsFunc(all, imported) {
		var err error
		if moving, err = accounts.Moving(ctx); err != nil {
			return err
		}
	}
	follows := func(n *Notification) bool { return n.namesSender() && !(moving && imported(*n)) }
	var senders []grid.ID
	for i := range all {
		if follows(&all[i]) {
			senders = append(senders, all[i].Sender)
		}
	}
	if len(senders) == 0 {
		return nil
	}
	found, err := accounts.Many(ctx, senders, nil)
	names := make(map[grid.ID]string, len(found))
	for _, x := range found {
		names[x.User] = x.Username
	}
	for i := range all {
		if n := &all[i]; follows(n) {
			n.rename(cmp.Or(names[n.Sender], deletedSender))
		}
	}
	return err
}

func (n *Notification) rename(name string) {
	var content map[string]json.RawMessage
	var was string
	if json.Unmarshal([]byte(n.Content), &content) != nil ||
		json.Unmarshal(content["username"], &was) != nil || was == name {
		return
	}
	content["username"], _ = json.Marshal(name) // strings and parsed values always encode
	text, _ := json.Marshal(content)
	n.Content = string(text)
	if n.Code == CodeGroupRequest {
		n.Subject = GroupRequest(n.Sender, grid.ID{}, name).Subject
	} else if rest, found := strings.CutPrefix(n.Subject, was+" "); found &&
		n.Code != CodeFriendJoined {
		n.Subject = name + " " + rest
	}
}

// deleteSent deletes the notifications that a user's actions have left with other players.
func deleteSent(ctx context.Context, store record.Store, user grid.ID) error {
	for _, build := range aboutSender {
		id := build(user, "").ID
		err := tables.Revise(ctx, store, Table,
			record.Range{Index: byID, Prefix: []record.Value{record.UUID(id)}},
			func(tx record.Tx, row *record.Row) error {
				return Forget(tx, personalOf(row).user, id)
			})
		if err != nil {
			return err
		}
	}
	return nil
}
