package node

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio/mail"
)

// A remedy is the advice for errors that match a pattern. Text is matched because poolers and
// providers differ in their codes. In a list, the first match wins, and the last matches any error.
type remedy struct{ pattern, advice string }

// included is the advice for our own errors, which have their remedy after a semicolon.
const included = ""

const noAnswer = "no answer in time"

var (
	commonRemedies = []remedy{
		{`^read \w+_(file|dir):`, "run this command as the node's user"},
		{`no such host`, "correct the host name, or this machine's DNS"},
		{`unknown authority`, "trust it through sslrootcert, smtp_ca_file or SSL_CERT_FILE"},
		{`x509: `, "use a host name of the server's certificate, and check that it is still valid"},
		{`connection refused`, "check the host and the port, and that the server runs"},
		{`HTTP response to HTTPS|like a TLS handshake|refused TLS`,
			"this port does not begin with TLS: check it, and the URL's scheme or sslmode"},
		{`i/o timeout|` + noAnswer + `|is unreachable|no route to`, "check the firewall, any " +
			"proxy's or pooler's own target, and that the URL's scheme suits the port"},
	}
	databaseRemedies = []remedy{
		{`pg_hba`, "allow this machine and role in pg_hba.conf, and check sslmode"},
		{`SQLSTATE 28|authentication failed`,
			"correct the user and password in the URL, and percent-encode special characters"},
		{pgserver.ErrReadOnly.Error() + `|SQLSTATE 25006|hot standby`,
			"name the primary in the URL, or list all hosts"},
		{`statement pooling`, "set the pooler's pool_mode to transaction"},
		{`prepared statement`, "remove default_query_exec_mode from the URL"},
		{`no such file`, "correct the path in the URL"},
		{`database "\S+" does not exist|no such database`,
			"create the database, or correct its name in the URL"},
		{`SQLSTATE 53300|no more connections`, "raise the server's limit on connections"},
		{`; `, included},
		{``, "see " + manual.Main + "docs/operate/database.md"},
	}
	backupRemedies = []remedy{
		{`request signature|SignatureDoes|access key|S3 credentials`,
			"check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, which this command needs too"},
		{`<html|XML`, "correct the endpoint, which does not seem to be an S3 server"},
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
		{`\b53[045] |relay|SMTP AUTH|authentication m`,
			"check the user in smtp_url and smtp_password_file, and that password logins are on"},
		{mail.ErrRecipient.Error(), "check --mail-to, and that this login may send as mail_from"},
		{``, "set mail_from to an address that the provider has verified for this login"},
	}
	webhookRemedies = []remedy{
		{`answered 40[13]`, "give the receiver the secret in events_secret_file"},
		{`answered (3|40[45])`, "correct the URL"},
		{``, "check the URL's scheme and the receiver's log; it must accept the request body []"},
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
	cause = fmt.Sprintf("%.500s",
		strings.ReplaceAll(cause, context.DeadlineExceeded.Error(), noAnswer))
	for _, r := range slices.Concat(commonRemedies, own) {
		advice = manual.Pin(r.advice)
		if regexp.MustCompile("(?i)" + r.pattern).MatchString(cause) {
			break
		}
	}
	if advice == included {
		cause, advice, _ = strings.Cut(cause, "; ")
	}
	return strings.TrimSuffix(cause, "."), advice
}
