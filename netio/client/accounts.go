package client

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// FindAccount looks up an account by user id, username or login identity. A player sends an empty
// request to get their own account.
func (c *Client) FindAccount(
	ctx context.Context, r account.FindRequest,
) (account.FindReply, error) {
	return do(ctx, c, &account.Find, &r)
}

// SearchAccounts searches for users by name prefix or by e-mail address, and returns a page of
// results. It requires the server key.
func (c *Client) SearchAccounts(
	ctx context.Context, r account.SearchRequest,
) (account.SearchReply, error) {
	return do(ctx, c, &account.Search, &r)
}

// Ban prevents a user from logging in, ends their sessions and revokes their tokens. It requires
// the server key.
func (c *Client) Ban(ctx context.Context, user grid.ID) error {
	return exec(ctx, c, &account.Ban, &account.BanRequest{User: user, Banned: true})
}

// Unban lifts a user's ban. It requires the server key.
func (c *Client) Unban(ctx context.Context, user grid.ID) error {
	return exec(ctx, c, &account.Ban, &account.BanRequest{User: user})
}

// Shadow sets or lifts a shadow ban, which hides a user's messages and scores from other players
// without the user's knowledge. It requires the server key.
func (c *Client) Shadow(ctx context.Context, user grid.ID, shadowed bool) error {
	return exec(ctx, c, &account.Shadow, &account.ShadowRequest{User: user, Shadowed: shadowed})
}

// Rename changes a username, which must be unique. Players pass their own id or the zero id.
func (c *Client) Rename(ctx context.Context, user grid.ID, name string) error {
	return exec(ctx, c, &account.Rename, &account.RenameRequest{User: user, Name: name})
}

// SetDisplayName changes a user's display name, which need not be unique. An empty name removes it.
// Players pass their own id or the zero id.
func (c *Client) SetDisplayName(ctx context.Context, user grid.ID, name string) error {
	return exec(ctx, c, &account.DisplayName, &account.RenameRequest{User: user, Name: name})
}

// Link adds a login identity to a user. A new custom id or e-mail address replaces the old one, but
// a user may have several device ids.
//
// Pass a password only with an e-mail address. To reset a password, a backend can link the user's
// current address again with a new password.
func (c *Client) Link(
	ctx context.Context, user grid.ID, i account.Identity, password string,
) error {
	return exec(ctx, c, &account.Link,
		&account.LinkRequest{User: user, Identity: i, Password: password})
}

// Unlink removes a login identity from a user. For a custom id or e-mail address, i.ID may be
// empty.
//
// It returns PERMISSION_DENIED if the identity is not linked, or is the user's only identity. An
// automatic retry after a lost connection can also return this error, if the first attempt
// succeeded.
func (c *Client) Unlink(ctx context.Context, user grid.ID, i account.Identity) error {
	return exec(ctx, c, &account.Unlink, &account.UnlinkRequest{User: user, Identity: i})
}

// LogoutAll revokes a user's tokens, but does not end open sessions. Players pass their own id or
// the zero id.
func (c *Client) LogoutAll(ctx context.Context, user grid.ID) error {
	return exec(ctx, c, &account.LogoutAll, &account.LogoutRequest{User: user})
}

// DeleteAccount deletes a user's account and data and ends their sessions. Leftover data is deleted
// even if the account does not exist. Players pass their own id or the zero id.
func (c *Client) DeleteAccount(ctx context.Context, user grid.ID) error {
	return exec(ctx, c, &account.Delete, &account.DeleteRequest{User: user})
}

// OwnedRecords returns a page of a user's records across all boards. cursor is the previous page's
// Next, or nil for the first page. It requires the server key.
func (c *Client) OwnedRecords(
	ctx context.Context, user grid.ID, cursor []byte,
) (leaderboard.OwnedReply, error) {
	return do(ctx, c, &leaderboard.Owned, &walk.Request{User: user, Cursor: cursor})
}

// SentMessages returns a page of a user's chat messages across all rooms. Pagination works as in
// OwnedRecords.
func (c *Client) SentMessages(
	ctx context.Context, user grid.ID, cursor []byte,
) (chat.SentReply, error) {
	return do(ctx, c, &chat.Sent, &walk.Request{User: user, Cursor: cursor})
}
