package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/wallet"
)

func accounts() []rule {
	return []rule{{
		what: "read an account and its login ids", may: own | backend,
		ask: ask(account.Find, func(s *fixture) *account.FindRequest {
			return &account.FindRequest{User: s.user}
		}),
		sdk: "FindAccount", http: "GET /v2/account", shows: "id-of-{name}",
	}, {
		what: "find an account by username or login id", may: backend,
		ask: ask(account.Find, func(s *fixture) *account.FindRequest {
			return &account.FindRequest{Name: s.name}
		}),
		sdk: "FindAccount", shows: "id-of-{name}",
	}, {
		what: "change a username", may: own | backend,
		ask: ask(account.Rename, func(s *fixture) *account.RenameRequest {
			return &account.RenameRequest{User: s.user, Name: "new-" + s.name}
		}),
		sdk: "Rename", http: `PUT /v2/account {"username": "new-{name}"}`,
	}, {
		what: "change a display name", may: own | backend,
		ask: ask(account.DisplayName, func(s *fixture) *account.RenameRequest {
			return &account.RenameRequest{User: s.user, Name: "Ann"}
		}),
		sdk: "SetDisplayName", http: `PUT /v2/account {"display_name": "Ann"}`,
	}, {
		what: "link an id to an account, or set the password of an e-mail address",
		may:  own | backend,
		ask: ask(account.Link, func(s *fixture) *account.LinkRequest {
			i := account.Identity{Provider: account.Email, ID: s.name + "@example.com"}
			return &account.LinkRequest{User: s.user, Identity: i, Password: "correct horse"}
		}),
		sdk: "Link", http: `POST /v2/account/link/device {"id": "phone-of-{name}"}`,
	}, {
		what: "unlink an id from an account", may: own | backend,
		ask: ask(account.Unlink, func(s *fixture) *account.UnlinkRequest {
			return &account.UnlinkRequest{User: s.user, Identity: s.device()}
		}),
		sdk: "Unlink", http: `POST /v2/account/unlink/device {"id": "device-of-{name}"}`,
	}, {
		what: "revoke all of a player's tokens", may: own | backend,
		ask: ask(account.LogoutAll, func(s *fixture) *account.LogoutRequest {
			return &account.LogoutRequest{User: s.user}
		}),
		sdk: "LogoutAll", http: "POST /v2/session/logout {}",
	}, {
		what: "revoke one token", may: own, refused: fault.InvalidArgument,
		http: `POST /v2/session/logout {"token": "{token}"}`,
	}, {
		what: "search for players", may: backend,
		ask: ask(account.Search, func(s *fixture) *account.SearchRequest {
			return &account.SearchRequest{Text: s.name}
		}),
		sdk: "SearchAccounts", shows: "{name}",
	}, {
		what: "ban a player", may: backend,
		ask: ask(account.Ban, func(s *fixture) *account.BanRequest {
			return &account.BanRequest{User: s.user, Banned: true}
		}),
		sdk: "Ban",
	}, {
		what: "unban a player", may: backend,
		ask: ask(account.Ban, func(s *fixture) *account.BanRequest {
			return &account.BanRequest{User: s.user}
		}),
		sdk: "Unban", idle: true, // the player is not banned
	}, {
		what: "shadow-ban a player, or lift the shadow ban", may: backend,
		ask: ask(account.Shadow, func(s *fixture) *account.ShadowRequest {
			return &account.ShadowRequest{User: s.user, Shadowed: true}
		}),
		sdk: "Shadow",
	}, {
		what: "delete an account", may: own | backend,
		ask: ask(account.Delete, func(s *fixture) *account.DeleteRequest {
			return &account.DeleteRequest{User: s.user}
		}),
		sdk: "DeleteAccount", http: "DELETE /v2/account",
	}}
}

func profiles() []rule {
	return []rule{{
		what: "see a name and a profile", may: anyone,
		ask: ask(profile.Get, func(s *fixture) *profile.GetRequest {
			return &profile.GetRequest{Users: []grid.ID{s.user}}
		}),
		sdk: "Users", http: "GET /v2/user?ids={user}", shows: "{name}",
	}, {
		what: "change a profile", may: own | backend,
		ask: ask(profile.Update, func(s *fixture) *profile.UpdateRequest {
			return &profile.UpdateRequest{User: s.user, Location: new("Oslo")}
		}),
		sdk: "UpdateProfile", http: `PUT /v2/account {"location": "Oslo"}`,
	}, {
		what: "change the metadata of a profile", may: backend,
		ask: ask(profile.Update, func(s *fixture) *profile.UpdateRequest {
			return &profile.UpdateRequest{User: s.user, Metadata: new(`{"clan": "owls"}`)}
		}),
		sdk: "UpdateProfile",
	}, {
		what: "merge keys into the metadata of a profile", may: backend,
		ask: ask(profile.Merge, func(s *fixture) *profile.MergeRequest {
			return &profile.MergeRequest{User: s.user, Metadata: `{"rank": 2}`}
		}),
	}, {
		what: "see a wallet", may: own | backend,
		ask: ask(wallet.Get, func(s *fixture) *wallet.GetRequest {
			return &wallet.GetRequest{User: s.user}
		}),
		sdk: "Wallet", http: "GET /v2/account", shows: "coins",
	}, {
		what: "change wallets", may: backend,
		ask: ask(wallet.Update, func(s *fixture) *wallet.UpdateRequest {
			pay := wallet.Change{User: s.user, Amounts: wallet.Amounts{"coins": 1}}
			return &wallet.UpdateRequest{Changes: []wallet.Change{pay}}
		}),
		sdk: "UpdateWallets",
	}, {
		what: "read the ledger of a wallet", may: backend,
		ask: ask(wallet.Ledger, func(s *fixture) *wallet.LedgerRequest {
			return &wallet.LedgerRequest{User: s.user}
		}),
		sdk: "Ledger", shows: "coins",
	}, {
		what: "change the metadata in a ledger", may: backend,
		ask: ask(wallet.Annotate, func(s *fixture) *wallet.AnnotateRequest {
			return &wallet.AnnotateRequest{User: s.user, Number: 1, Metadata: `{"for": "a win"}`}
		}),
		sdk: "Annotate",
	}, {
		what: "remove an entry from a ledger", may: backend,
		ask: ask(wallet.RemoveEntry, func(s *fixture) *wallet.RemoveEntryRequest {
			return &wallet.RemoveEntryRequest{User: s.user, Number: 1}
		}),
		sdk: "WalletRemoveEntry",
	}, {
		what: "change objects, profiles and wallets atomically", may: backend,
		ask: ask(bundle.Write, func(s *fixture) *bundle.Request {
			pay := wallet.Change{User: s.user, Amounts: wallet.Amounts{"coins": 1}}
			return &bundle.Request{Writes: []bundle.Part{bundle.Of(wallet.Update,
				&wallet.UpdateRequest{Changes: []wallet.Change{pay}})}}
		}),
		sdk: "Bundle",
	}}
}
