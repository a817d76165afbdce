package node

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/mail"
)

// A remedy is the advice for errors that match a pattern. Text is matched because poolers and
// providers differ in their codes. In a list, the first match wins, and the last matches any error.
type remedy struct{ pattern, advice string }

// included is the advice for our own errors, which have their remedy after a semicolon.
const included = ""

var (
	commonRemedies = []remedy{
		{`^read \w+_(file|dir):`, "create the file, and run this command as the node's user"},
		{`no such host`, "correct the host name, or this machine's DNS"},
		{`x509|certificate`, "use the name in the server's certificate, and trust its authority"},
		{`connection refused|i/o timeout|deadline|unreachable|no route|TLS handshake|refused TLS`,
			"check the host, the port, the kind of TLS and the firewall, and that the server runs"},
	}
	databaseRemedies = []remedy{
		{`pg_hba`, "allow this machine and role in pg_hba.conf, and check sslmode"},
		{`SQLSTATE 28|authentication failed`,
			"correct the user and password in the URL, and percent-encode special characters"},
		{pgserver.ErrReadOnly.Error() + `|SQLSTATE 25006|hot standby`,
			"name the primary in the URL, or list all hosts"},
		{`SQLSTATE 3D000|no such database`, "create the database, or correct its name in the URL"},
		{`SQLSTATE 53300|no more connections`, "raise the server's limit on connections"},
		{`; `, included},
		{``, "see docs/operate/database.md"},
	}
	backupRemedies = []remedy{
		{`signature|access key|S3 credentials`,
			"run this command with the node's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"},
		{`bucket does not exist`, "create the bucket, or correct its name and endpoint"},
		{`^(write|read) s3:`, "allow s3:PutObject and s3:GetObject, and check the bucket's quota"},
		{`^remove s3:`, "allow s3:DeleteObject, and delete that file"},
		{`^clean up s3:`, "allow s3:ListBucketMultipartUploads and s3:AbortMultipartUpload"},
		{`s3:`, "allow s3:ListBucket, and check the region and endpoint"},
		{``, "let the node's user write to the directory"},
	}
	mailRemedies = []remedy{
		{`(^|: )4\d\d `, "the refusal is temporary: try again later"},
		{`STARTTLS`, "use smtp:// for STARTTLS, smtps:// for TLS, or smtp+plain:// for neither"},
		{`\b53[045] |SMTP AUTH|authentication m`,
			"check the user in smtp_url and smtp_password_file, and that password logins are on"},
		{mail.ErrRecipient.Error(), "check --mail-to, and that this login may send as mail_from"},
		{``, "set mail_from to an address that the provider has verified for this login"},
	}
	webhookRemedies = []remedy{
		{`answered 40[13]`, "give the receiver the secret in events_secret_file"},
		{``, "check the URL, and make the receiver answer an empty JSON array with status 2xx"},
	}
)

// explainService returns an error's cause and remedy, each on one line.
func explainService(err error, own []remedy) (cause, advice string) {
	e, ok := errors.AsType[*pgconn.ConnectError](err)
	if ok && !errors.Is(err, pgserver.ErrRejected) {
		err = e.Unwrap()
	} else if e, ok := errors.AsType[*fault.Error](err); ok {
		err = errors.New(e.Message)
	}
	// pgx reports each attempt on a line. With sslmode=prefer, the one with TLS is not the cause.
	lines := slices.Compact(strings.Split(err.Error(), "\n"))
	if len(lines) > 1 {
		lines = append(slices.DeleteFunc(slices.Clone(lines[:len(lines)-1]),
			func(l string) bool { return strings.Contains(l, "refused TLS") }), lines[len(lines)-1])
	}
	cause = strings.Join(strings.FieldsFunc(strings.Join(lines, ", "), unicode.IsControl), " ")
	for _, r := range slices.Concat(commonRemedies, own) {
		if advice = r.advice; regexp.MustCompile("(?i)" + r.pattern).MatchString(cause) {
			break
		}
	}
	if advice == included {
		cause, advice, _ = strings.Cut(cause, "; ")
	}
	return strings.TrimSuffix(cause, "."), advice
}
