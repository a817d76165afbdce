package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// PartBytes is the size of each part of an upload to S3. An object has at most 10,000 parts.
	PartBytes = 16 << 20

	requestTries = 3
	roleTimeout  = 5 * time.Second // for each request for a role's credentials
)

// IsURL reports whether a location is meant as a URL rather than a path.
func IsURL(location string) bool {
	return strings.Contains(location, "://") || strings.HasPrefix(strings.ToLower(location), "s3:")
}

// ParseURL validates an s3:// URL. The error does not quote it, in case it has credentials.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	switch {
	case strings.Contains(text, "@"):
		return nil, errors.New("an S3 URL must not contain credentials: set AWS_ACCESS_KEY_ID " +
			"and AWS_SECRET_ACCESS_KEY")
	case err != nil, u.Scheme != "s3", u.Fragment != "":
		return nil, errors.New("want a directory, or a URL such as s3://bucket/prefix")
	case s3utils.CheckValidBucketNameStrict(u.Host) != nil:
		return nil, errors.New("want the name of a bucket after s3://; for a server other than " +
			"Amazon's, write s3://bucket/prefix?endpoint=https://host:port")
	}
	query, err := url.ParseQuery(u.RawQuery)
	_, wrong := parseEndpoint(query.Get("endpoint"))
	query.Del("endpoint")
	query.Del("region")
	if err != nil || len(query) > 0 {
		return nil, errors.New("an S3 URL's only parameters are endpoint and region")
	}
	return u, wrong
}

func parseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(cmp.Or(text, "https://s3.amazonaws.com"))
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" ||
		!strings.EqualFold(strings.TrimSuffix(u.String(), "/"), u.Scheme+"://"+u.Host) {
		return nil, errors.New("want an S3 endpoint such as https://host:port, without a path")
	}
	return u, nil
}

// Split separates the URL of a file from the URL of its store. The name is empty if the URL does
// not end in Extension.
func Split(text string) (location, name string) {
	u, err := ParseURL(text)
	if err != nil || !strings.HasSuffix(u.Path, Extension) {
		return text, ""
	}
	u.Path, name = path.Split(u.Path)
	return u.String(), name
}

// bucket implements files on the objects directly under a prefix.
type bucket struct {
	client *minio.Core
	clock  clock.Clock
	url    url.URL
	prefix string // empty, or ends in a slash
	// reached is set if the server has answered since the last listing began. See retry.
	reached   bool
	impatient bool // report every failure quickly
	hid       bool // remove has left a version behind a delete marker
}

func openBucket(location string, c clock.Clock) (*bucket, error) {
	u, err := ParseURL(location)
	if err != nil {
		return nil, err
	}
	endpoint, err := parseEndpoint(cmp.Or(u.Query().Get("endpoint"),
		os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL")))
	if err != nil {
		return nil, fmt.Errorf("AWS_ENDPOINT_URL: %w", err)
	}
	region := cmp.Or(u.Query().Get("region"), os.Getenv("AWS_REGION"),
		os.Getenv("AWS_DEFAULT_REGION"))
	b := &bucket{url: *u, clock: c, prefix: strings.TrimLeft(path.Clean("/"+u.Path)+"/", "/")}
	b.client, err = minio.NewCore(endpoint.Host, &minio.Options{Secure: endpoint.Scheme == "https",
		Region: region, MaxRetries: requestTries, Creds: credentials.New(&keys{
			Providers: []credentials.Provider{
				&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}},
			role: roleFor(endpoint, region, os.Getenv)})})
	return b, err
}

// roleFor returns the credentials of the role that the process runs in, or nil if it has none.
// Only Amazon's servers accept an EC2 instance's role, so it is not looked up for others.
func roleFor(endpoint *url.URL, region string, env func(string) string) *credentials.Credentials {
	named := cmp.Or(env("AWS_WEB_IDENTITY_TOKEN_FILE"), env("AWS_CONTAINER_CREDENTIALS_FULL_URI"),
		env("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")) != ""
	instance := strings.Contains(endpoint.Host, ".amazonaws.com") &&
		!strings.EqualFold(env("AWS_EC2_METADATA_DISABLED"), "true")
	if !named && !instance {
		return nil
	}
	return credentials.New(
		&credentials.IAM{Region: region, Client: &http.Client{Timeout: roleTimeout}})
}

var errNoKeys = errors.New("no S3 credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, " +
	"or provide a shared credentials file or an IAM role")

// keys tries the chain and then the role. A plain chain would hide why it found no credentials,
// and send anonymous requests.
type keys struct {
	credentials.Chain
	role *credentials.Credentials
}

func (k *keys) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	v, err := k.Chain.RetrieveWithCredContext(c)
	if v.AccessKeyID == "" && v.SecretAccessKey == "" && k.role != nil {
		if v, err = k.role.GetWithContext(c); err != nil {
			return v, fmt.Errorf("%w (looking up the role: %v)", errNoKeys, err)
		}
	}
	if v.AccessKeyID == "" || v.SecretAccessKey == "" {
		return v, errNoKeys
	}
	return v, err
}

func (b *bucket) locate(name string) string {
	u := b.url
	u.Path = strings.TrimSuffix("/"+b.prefix+name, "/")
	return u.String()
}

func (b *bucket) list(ctx context.Context, each func(string, int64)) error {
	b.reached = false
	return b.retry(ctx, func() error {
		for o := range b.client.ListObjectsIter(ctx, b.url.Host,
			minio.ListObjectsOptions{Prefix: b.prefix, FetchOwner: new(false)}) {
			if o.Err != nil {
				return o.Err
			}
			each(strings.TrimPrefix(o.Key, b.prefix), o.Size)
		}
		return nil
	})
}

func (b *bucket) stat(ctx context.Context, name string) (minio.ObjectInfo, error) {
	return b.client.StatObject(ctx, b.url.Host, b.prefix+name, minio.StatObjectOptions{})
}

func (b *bucket) abort(ctx context.Context, name string) error {
	return deleted(b.client.RemoveIncompleteUpload(ctx, b.url.Host, b.prefix+name))
}

func (b *bucket) remove(ctx context.Context, name string) error {
	return b.retry(ctx, func() error { return b.removeVersions(ctx, name) })
}

// removeVersions deletes an object by version, because deleting by name frees no space in a
// versioned bucket. It falls back to the name if the server refuses.
func (b *bucket) removeVersions(ctx context.Context, name string) error {
	remove := func(version string) error {
		return deleted(b.client.RemoveObject(ctx, b.url.Host, b.prefix+name,
			minio.RemoveObjectOptions{VersionID: version}))
	}
	for last := ""; ; { // a repeated request can have stored several versions
		o, err := b.stat(ctx, name)
		if minio.ToErrorResponse(err).Code == minio.NoSuchKey || isTemporary(err) {
			return deleted(err)
		} else if err != nil || o.VersionID == last {
			b.hid = last != ""
			return remove("")
		}
		last = o.VersionID
		// A locked backup stays listed, to be deleted later. An empty marker need only be hidden.
		if err := remove(last); isTemporary(err) || errors.Is(err, ErrRetained) && o.Size > 0 {
			return err
		}
	}
}

// retained matches the refusals of Google, R2, Amazon and MinIO to delete a locked object.
var retained = regexp.MustCompile(
	`RetentionPolicyNotMet|ObjectLockedByBucketPolicy|protected by object lock|WORM protected`)

// deleted interprets the result of a deletion.
func deleted(err error) error {
	switch e := minio.ToErrorResponse(err); {
	case e.Code == minio.NoSuchKey || e.Code == minio.NoSuchUpload: // Amazon reports a success
		return nil
	case retained.MatchString(e.Code + " " + e.Message):
		return ErrRetained
	}
	return err
}
