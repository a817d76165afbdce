package account

import "github.com/thronggrid/throng/grid"

// The message kinds of account requests.
const (
	KindFindAccount    grid.Kind = 0x0501
	KindBanAccount     grid.Kind = 0x0502
	KindDeleteAccount  grid.Kind = 0x0503
	KindLogoutAll      grid.Kind = 0x0504
	KindRenameAccount  grid.Kind = 0x0505
	KindLinkAccount    grid.Kind = 0x0506
	KindUnlinkAccount  grid.Kind = 0x0507
	KindDisplayName    grid.Kind = 0x0508
	KindShadowAccount  grid.Kind = 0x0509
	KindSearchAccounts grid.Kind = 0x050a
	KindMuteAccount    grid.Kind = 0x050b
	KindMoveLogin      grid.Kind = 0x050c
)

// The account operations. Players can use those that are not ServerOnly on their own account.
var (
	Find = grid.Operation[*FindRequest, FindReply]{
		Kind: KindFindAccount, Name: "account.find",
		// The reply has device and custom ids, which are enough to log in as the player.
		Scope: "players.read players.export", Decode: decodeFindReply}
	Search = grid.Operation[*SearchRequest, SearchReply]{
		Kind: KindSearchAccounts, Name: "account.search", ServerOnly: true,
		Decode: decodeSearchReply}
	Ban = grid.Operation[*BanRequest, Done]{
		Kind: KindBanAccount, Name: "account.ban", Changes: true, ServerOnly: true,
		Decode: decodeDone}
	Shadow = grid.Operation[*ShadowRequest, Done]{
		Kind: KindShadowAccount, Name: "account.shadow", Changes: true,
		ServerOnly: true,
		Decode:     decodeDone}
	// Mute stops a player's chat for a while, or lifts a mute.
	Mute = grid.Operation[*MuteRequest, Done]{
		Kind: KindMuteAccount, Name: "account.mute", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK,
		Decode: decodeDone}
	// MoveLogin moves a login from one account to another.
	MoveLogin = grid.Operation[*MoveLoginRequest, MoveLoginReply]{
		Kind: KindMoveLogin, Name: "account.move_login", Changes: true,
		ServerOnly: true, Scope: "players.link", Expose: grid.Script | grid.SDK,
		Decode: decodeMoveLoginReply}
	Delete = grid.Operation[*DeleteRequest, Done]{
		Kind: KindDeleteAccount, Name: "account.delete", Changes: true,
		Scope:  "players.delete",
		Decode: decodeDone}
	LogoutAll = grid.Operation[*LogoutRequest, Done]{
		Kind: KindLogoutAll, Name: "account.logout", Changes: true,
		Decode: decodeDone}
	// Rename changes a user's username.
	Rename = grid.Operation[*RenameRequest, Done]{
		Kind: KindRenameAccount, Name: "account.rename", Changes: true,
		Decode: decodeDone}
	// DisplayName changes a user's display name.
	DisplayName = grid.Operation[*RenameRequest, Done]{
		Kind: KindDisplayName, Name: "account.display_name", Changes: true,
		Decode: decodeDone}
	Link = grid.Operation[*LinkRequest, Done]{
		Kind: KindLinkAccount, Name: "account.link", Changes: true,
		Scope:  "players.link",
		Decode: decodeDone}
	Unlink = grid.Operation[*UnlinkRequest, Done]{
		Kind: KindUnlinkAccount, Name: "account.unlink", Changes: true,
		Decode: decodeDone}
)

// operations returns the account operations with their handlers.
func operations(s grid.Services) []grid.Op {
	of := handlers{Client: &Client{Calls: s.Calls, Events: s.Events}, services: s,
		deletions: make(chan struct{}, deletionsMax)}
	return []grid.Op{
		Find.ServedBy(readFind, of.find, appendFindReply),
		Search.ServedBy(readSearch, of.search, appendSearchReply),
		Ban.ServedBy(readBan, of.ban, appendDone),
		Shadow.ServedBy(readShadow, of.shadow, appendDone),
		Mute.ServedBy(readMute, of.mute, appendDone),
		MoveLogin.ServedBy(readMoveLogin, of.moveLogin, appendMoveLoginReply),
		Delete.ServedBy(readDelete, of.delete, appendDone),
		LogoutAll.ServedBy(readLogout, of.logout, appendDone),
		Rename.ServedBy(readRename, of.rename, appendDone),
		DisplayName.ServedBy(readRename, of.setDisplayName, appendDone),
		Link.ServedBy(readLink, of.link, appendDone),
		Unlink.ServedBy(readUnlink, of.unlink, appendDone),
	}
}
