package nk

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script/job"
)

// Function returns the key as a grid.Source.Function. An RPC has no kind in front of its name,
// unless the name could pass for another function's, as "cron:daily" does.
func (k Key) Function() string {
	if k.Mode == RPC && !startsWithKind(k.Name) {
		return k.Name
	}
	return k.Mode + ":" + k.Name
}

// TaskKey returns the key under which a language registers one of a match's tasks.
func TaskKey(handler, task string) Key {
	return Key{Mode: job.MatchTask, Name: handler + "/" + task}
}

// startsWithKind reports whether a name starts with a kind of function and a colon. Other names
// with a colon, such as "shop:buy", stay as earlier releases have recorded them.
func startsWithKind(name string) bool {
	kind, _, found := strings.Cut(name, ":")
	if !found {
		return false
	}
	return slices.Contains([]string{RPC, Before, After, Shutdown, Mail, IndexFilter, Matched,
		Override, Processor, TurnInit, TurnMove, TurnView, TurnTimeout, TurnLeave, TurnEnded,
		LoginProvider, ValidatePurchase, ValidateSubscription, HandleNotification, job.BoardReset,
		job.TournamentEnd, job.TournamentReset, job.Scheduled, job.MatchTask,
		"match", "startup", "run_once", "go", "event", "http", "console_http"}, kind) ||
		isNotification(kind)
}

func isNotification(kind string) bool {
	return strings.HasPrefix(kind, "purchase_notification_") ||
		strings.HasPrefix(kind, "subscription_notification_")
}

// IsNameless reports whether the functions of a kind have no name, so that their
// grid.Source.Function ends with a colon.
func IsNameless(kind string) bool {
	if strings.Contains(kind, ":") {
		return false
	}
	return isNotification(kind) || slices.Contains([]string{Shutdown, Mail, Matched, Override,
		Processor, job.BoardReset, job.TournamentEnd, job.TournamentReset, "startup"}, kind)
}
