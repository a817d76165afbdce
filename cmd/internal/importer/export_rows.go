package importer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// The functions in this file invert the conversions of the import.

// micros and seconds convert Unix times. Zero becomes 1970-01-01, which is Nakama's "not set".
func micros(t int64) time.Time  { return time.UnixMicro(max(t, 0)).UTC() }
func seconds(t int64) time.Time { return micros(min(t, math.MaxInt64/1_000_000) * 1_000_000) }

// optional converts empty text to NULL.
func optional(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// loginRunesMax is the length of Nakama's columns for login ids other than e-mail addresses.
const loginRunesMax = 128

func (c *converter) account(x *account.Account) {
	note := func(problem, remedy string) { c.note("users", userLabel(x.User), problem, remedy) }
	row := make([]any, 2+len(loginColumns), 8+len(loginColumns))
	row[0], row[1] = x.User, x.Username
	for _, i := range x.Identities {
		name, isGame := account.GameProviderName(i.Provider)
		switch column := loginColumn(i.Provider); {
		case i.Provider != account.Email && utf8.RuneCountInString(i.ID) > loginRunesMax:
			note(fmt.Sprintf("a login id exceeds %d characters", loginRunesMax), remedyLogin)
		case i.Provider == account.Device || isGame:
			c.put(deviceStage, x.User, i.ID, name)
		case column < 0:
			note("Nakama has no logins with JWTs or OpenID Connect", remedyLogin)
		default:
			row[2+column] = i.ID
		}
	}
	var password []byte
	if account.IsBcrypt(x.Secret) {
		password = x.Secret
	} else if len(x.Secret) > 0 {
		note("Nakama cannot check the password, which was stored outside a move from Nakama",
			"the account is exported without a password")
	}
	var banned int64
	if x.Banned {
		banned = max(int64(x.Version), x.CreatedMicros()) // a ban sets the version to its time
	}
	if x.Version > account.FirstVersion && int64(x.Version) > c.pending.OldestToken {
		note("Nakama accepts tokens that a ban, a password reset or a logout has revoked",
			"if Throng has Nakama's session keys, start Nakama with new ones")
	}
	if x.Banned && x.BanUntil != 0 {
		note("Nakama has no temporary bans", "the ban does not end there")
	}
	if x.MutedUntil != 0 {
		note("Nakama has no mutes", "the player can chat there")
	}
	if x.Shadowed {
		note("Nakama has no shadow bans", "the player is not banned there")
	}
	c.put(accountStage, append(row, password, optional(x.DisplayName), micros(x.CreatedMicros()),
		micros(max(x.CreatedMicros(), x.Renamed*1_000_000)), seconds(x.Verified),
		micros(banned))...)
}

const (
	remedyLogin  = "the account is exported without that login"
	remedyOmit   = "the row is left out"
	remedyChange = "change or delete it on Throng" // the row does not fit
)

// loginColumn returns a provider's index in loginColumns, or -1.
func loginColumn(provider string) int {
	for i, c := range loginColumns {
		if c.provider == provider {
			return i
		}
	}
	return -1
}

func (c *converter) profile(row *record.Row) error {
	user, p, err := profile.Exported(row)
	c.put(profileStage, user, optional(p.AvatarURL), optional(p.Language), optional(p.Location),
		optional(p.Timezone), p.Metadata, micros(p.Updated))
	return err
}

func amountsText(amounts wallet.Amounts) string {
	if len(amounts) == 0 {
		return "{}"
	}
	b, _ := json.Marshal(amounts) // cannot fail for a map of integers
	return string(b)
}

func (c *converter) wallet(row *record.Row) error {
	user, amounts, err := wallet.Exported(row)
	c.put(walletStage, user, amountsText(amounts))
	return err
}

func (c *converter) ledgerEntry(row *record.Row) error {
	user, e, err := wallet.ExportedEntry(row)
	c.put(ledgerStage, e.ID, user, amountsText(e.Amounts), e.Metadata, micros(e.Time),
		micros(cmp.Or(e.Updated, e.Time)))
	return err
}

func (c *converter) friend(row *record.Row) error {
	user, e, created, err := friend.Exported(row)
	if e != nil {
		c.put(friendStage, user, e.User, int(e.State), created, micros(e.Updated), e.Metadata)
	}
	return err
}

func (c *converter) group(row *record.Row) error {
	g, err := group.Exported(row)
	state := 1
	if g.Open {
		state = 0
	}
	c.put(groupStage, g.ID, g.Name, g.Creator, g.Description, g.AvatarURL,
		g.Language, g.Metadata, state, g.Members, max(g.Most, g.Members), micros(g.Created),
		micros(g.Updated), micros(0))
	return err
}

func (c *converter) member(row *record.Row) error {
	id, s := group.ExportedMember(row)
	c.put(memberStage, id, s.User, int(s.State.Number()), s.Since, micros(s.Since))
	return nil
}

// putNotification adds a row that has two leading columns and then notificationColumns.
func (c *converter) putNotification(s *stage, first, second any, n *notification.Notification) {
	c.put(s, first, second, n.Subject, n.Content, n.Code, n.Sender, micros(n.Created))
}

func (c *converter) notification(row *record.Row) error {
	n, err := notification.Exported(row)
	c.putNotification(personalStage, n.ID, n.User, &n.Notification)
	return err
}

func (c *converter) broadcast(row *record.Row) error {
	number, n, err := notification.ExportedBroadcast(row)
	c.putNotification(broadcastStage, n.ID, number, &n)
	return err
}

func (c *converter) editedBroadcast(row *record.Row) error {
	place, n, err := notification.ExportedCopy(row)
	c.putNotification(copyStage, n.User, place, &n.Notification)
	return err
}

func (c *converter) marks(row *record.Row) error {
	notification.ExportMarks(row, func(user grid.ID, number uint64, deleted bool) {
		c.put(markStage, user, number, deleted)
	})
	return nil
}

func (c *converter) object(row *record.Row) error {
	o, err := storage.Exported(row)
	c.put(storageStage, o.Collection, o.Key, o.Owner, o.Version, o.Value, o.Read.Number(),
		o.Write.Number(), micros(o.Created), micros(o.Updated))
	return err
}

// boardSizeDefault is the max_size that Nakama stores for a board that is not a tournament.
const boardSizeDefault = 100_000_000

func (c *converter) board(b *leaderboard.ImportedBoard) {
	note := func(problem, remedy string) { c.note(boardStage.table, b.Name, problem, remedy) }
	order, size, rules := 1, 0, leaderboard.Rules{Start: b.Created, MaxSize: boardSizeDefault}
	if b.Sort == leaderboard.Ascending {
		order = 0
	}
	if b.Rules != nil {
		if rules = *b.Rules; rules.MaxSize > 0 { // otherwise Nakama does not count the players
			size = b.Entrants.Records
		}
	}
	schedule, ok := cron.ForNakama(b.Schedule)
	now := c.report.SnapshotTime.Unix()
	round := rules.Round(b.Schedule, now)
	next, resets := cron.Next(b.Schedule, max(now, round.Opens))
	_, again := cron.Next(b.Schedule, next)
	// Until a tournament starts, Nakama skips a round that includes the start. It crashes unless
	// another whole round follows.
	skips := resets && now < rules.Start && round.Opens == rules.Start
	if !ok || skips && !again {
		c.addFinding(&c.report.Misfits, boardStage.table, b.Name,
			"Nakama cannot follow the reset schedule", remedyChange)
		return
	} else if skips {
		note("the tournament will start during a round",
			"until then, Nakama shows the next round, and players join that one")
	} else if schedule != "" && !resets {
		note("Nakama cannot use a schedule that has run out", "the board has no schedule there")
		if schedule = ""; b.Rules != nil {
			rules.Start, rules.Duration = round.Opens, max(round.Closes-round.Opens, 1)
		}
	}
	if rules.JoinRequired && order == 0 && b.Operator == leaderboard.Best && !rules.Ended(now) {
		note("on Nakama, joining gives the score 0, which no score beats in ascending order",
			"write each player's first score with the operator set")
	}
	if b.Created <= 1 { // an import stores 1 for "not set"
		note("Throng does not store when a board was created", "its create_time is in 1970")
	}
	c.put(boardStage, b.Name, optional(schedule), b.Authoritative, order, int(b.Operator),
		!b.Unranked, object(b.Metadata), seconds(b.Created), rules.Title, rules.Description,
		rules.Category, int(rules.Duration), seconds(rules.Start), seconds(rules.End),
		rules.JoinRequired, size, cmp.Or(rules.MaxSize, math.MaxInt32),
		cmp.Or(rules.MaxAttempts, leaderboard.UnlimitedAttempts))
}

// object wraps JSON that Nakama's modules could not read as metadata, as Throng's API does.
func object(metadata string) string {
	if metadata == "" || metadata[0] == '{' || metadata == "null" || !json.Valid([]byte(metadata)) {
		return metadata // fitJSON handles and reports other text
	}
	return alias.Object(metadata)
}

const hiddenProblem = "a shadow-banned player wrote it, and Nakama cannot hide it"

func (c *converter) score(r *leaderboard.ImportedRecord, hidden bool) {
	if hidden {
		c.note(scoreStage.table, fmt.Sprint(r.Board, " ", r.Owner), hiddenProblem, remedyOmit)
		return
	}
	if r.Attempts < 1 {
		c.note(scoreStage.table, fmt.Sprint(r.Board, " ", r.Owner),
			"Nakama cannot store a limit of 0 attempts", "the player has used their one attempt")
		r.Attempts, r.Writes = 1, max(r.Writes, 1)
	}
	c.put(scoreStage, r.Board, r.Owner, seconds(r.End), optional(r.Username), r.Score, r.Subscore,
		min(r.Writes, math.MaxInt32), min(r.Attempts, math.MaxInt32), object(r.Metadata),
		seconds(int64(r.Created)), seconds(int64(r.Updated)), r.Stamp)
}

func (c *converter) message(channel string, m *chat.Message) {
	id, s := m.ImportedID, alias.OfStream(channel)
	if id == (grid.ID{}) {
		id = alias.MessageID(channel, m.Seq)
	}
	switch _, readable := alias.Channel(s.String()); {
	case m.Removed:
	case !readable && m.ImportedID == grid.ID{}:
		c.note(messageStage.table, id.String(),
			"the name of the room is not valid on Nakama", remedyOmit)
	case m.Shadowed:
		c.note(messageStage.table, id.String(), hiddenProblem, remedyOmit)
	default:
		c.put(messageStage, id, int(s.Mode), s.Subject, s.Subcontext, s.Label,
			alias.SenderID(m.Sender), m.Username, int(m.Note), alias.Content(m), micros(m.Time),
			micros(cmp.Or(m.Changed, m.Time)))
	}
}

// receipt returns the values of a transaction's id and of receiptColumns.
func receipt(p *purchase.Purchase) []any {
	return []any{p.UniqueID(), p.User, p.Product, p.StoreNumber(), int(p.Environment), p.Response,
		micros(p.Purchased), micros(p.Refunded), micros(p.Created), micros(p.Updated)}
}

func (c *converter) purchase(row *record.Row) error {
	p, err := purchase.Exported(row)
	if p.Redeemable() {
		c.note(purchaseStage.table, p.Transaction, "no player has redeemed the purchase",
			"it is left out, so that its receipt counts as new")
		return err
	}
	c.put(purchaseStage, receipt(&p)...)
	return err
}

func (c *converter) subscription(row *record.Row) error {
	p, err := purchase.Exported(row)
	switch {
	case p.AsOf == 0 || p.Expires <= c.report.SnapshotTime.UnixMicro(): // as imported, or over
	case p.User == grid.ID{}:
		c.note(subscriptionStage.table, p.Transaction, "the subscription has no owner",
			"on Nakama, validating it does not give it one")
	case p.Refunded != 0:
		c.note(subscriptionStage.table, p.Transaction, "Nakama's GetSubscription ignores refunds",
			"that call shows the subscription as active until it expires")
	}
	shown := nakama.NewValidatedSubscription(&p, 0) // Nakama stores the messages as JSON strings
	p.Response, p.Notification = shown.ProviderResponse, shown.ProviderNotification
	c.put(subscriptionStage, append(receipt(&p), micros(p.Expires), p.Notification)...)
	return err
}
