package sql

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// failure classifies a database error by how a transaction reacts to it.
type failure int

const (
	// permanent errors are not retried. Examples are a missing privilege and a database owned by
	// another cluster.
	permanent failure = iota
	// conflict is a serialization failure or a deadlock. The transaction was rolled back.
	conflict
	// busy is a lock timeout, a resource shortage or throttling. The transaction was rolled back.
	busy
	// interrupted is a lost connection or a cancelled statement. A COMMIT may have succeeded.
	interrupted
	// full means that the server accepts no more connections.
	full
	// unreachable means that no server accepts writes.
	unreachable
	// misdirected means that the server is not the one that the cluster uses. Nothing was written.
	misdirected
)

// errUnusable marks a database that this cluster cannot use.
var errUnusable = errors.New("the database cannot be used")

// IsPermanent reports whether waiting cannot cure a non-nil error of the database.
func IsPermanent(err error) bool { return classify(err) == permanent }

// classify returns the category of a non-nil database error, which decides whether the transaction
// is retried.
func classify(err error) failure {
	var connect *pgconn.ConnectError
	var e *pgconn.PgError
	switch {
	case errors.Is(err, errUnusable):
		return permanent
	case errors.Is(err, errHandshake):
		return interrupted
	case errors.As(err, &connect):
		// Match on the text, because err wraps one error per host and errors.As would find only the
		// first.
		if text := err.Error(); strings.Contains(text, "SQLSTATE 53300") ||
			strings.Contains(text, "no more connections allowed") { // PgBouncer's message
			return full
		}
		if errors.Is(err, errOtherServer) {
			return misdirected
		}
		return unreachable
	case errors.Is(err, errOtherServer):
		return misdirected
	case errors.As(err, &e):
		return classifyResponse(e)
	}
	return interrupted
}

// classifyResponse classifies an error that the server sent on an established connection.
func classifyResponse(e *pgconn.PgError) failure {
	switch class := classOf(e); {
	case e.Code == "40001", e.Code == "40P01":
		return conflict
	case e.Code == "22P02" && strings.Contains(e.Message, otherServer):
		return misdirected
	case isReadOnly(e):
		return unreachable
	case e.SeverityUnlocalized == "FATAL", e.SeverityUnlocalized == "PANIC",
		class == "08", class == "57", class == "58", // connection, shutdown, timeout or I/O errors
		e.Code == "25P03", e.Code == "25P04": // idle and total transaction timeouts
		return interrupted
	case e.Code == "40003", class == "XX" && strings.Contains(e.Message, "replica unavailable"):
		return interrupted // CockroachDB reports an ambiguous result or a lost quorum
	case class == "53", e.Code == "55P03", e.Code == "XXC02": // XXC02: no CockroachDB licence
		return busy
	}
	return permanent
}

// isReadOnly reports whether an error shows that the server is a standby or read-only. A standby
// rejects SERIALIZABLE with a generic code and a message that may be translated, so we also check
// which server routine raised the error.
func isReadOnly(e *pgconn.PgError) bool {
	return e.Code == "25006" || e.Code == "0A000" &&
		(e.Routine == "call_enum_check_hook" || strings.Contains(e.Message, "hot standby"))
}

// classOf returns the first two characters of an error's SQLSTATE.
func classOf(e *pgconn.PgError) string { return e.Code[:min(2, len(e.Code))] }

// codeOf returns an error's SQLSTATE, or "" if the server did not send the error.
func codeOf(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}
