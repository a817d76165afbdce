package store

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

func TestBadURLs(t *testing.T) {
	for text, want := range map[string]string{
		"s3://key:hunter2@bucket/a":                      "must not contain credentials",
		"s3://key:12/hunter2@bucket":                     "must not contain credentials",
		"s3://bucket?endpoint=http://key:hunter2@host":   "must not contain credentials",
		"s3://bucket?endpoint=http://key:hunter2%40host": "want an S3 endpoint",
		"s3://bucket?secret_key=hunter2":                 "only parameters",
		"s3://bucket?endpoint=host:9000":                 "want an S3 endpoint",
		"s3://bucket?endpoint=https://host/bucket":       "without a path",
		"s3://host:9000/bucket":                          "?endpoint=",
		"s3:/bucket":                                     "name of a bucket",
		"s3://":                                          "name of a bucket",
		"s3://bucket/a#b":                                "s3://bucket/prefix",
		"https://host/bucket":                            "s3://bucket/prefix",
	} {
		_, err := ParseURL(text)
		if wantError(t, err, want); !IsURL(text) || err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzParseURL(f *testing.F) {
	f.Add("s3://bucket/a b/today.throng?endpoint=http://127.0.0.1:9000&region=eu-west-1")
	f.Add("s3://bucket")
	f.Fuzz(func(t *testing.T, text string) {
		u, err := ParseURL(text)
		if err != nil {
			return
		}
		location, name := Split(text)
		if v, err := url.Parse(location); err != nil || v.Host != u.Host || v.Path+name != u.Path {
			t.Errorf("%q was split into %q and %q: %v", text, location, name, err)
		}
	})
}

// fixed is a source of credentials that gives a fixed result.
type fixed struct {
	credentials.Static
	err error
}

func (f *fixed) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return f.Value, f.err
}

func TestOrderOfCredentials(t *testing.T) {
	pair := func(id, secret string) *fixed {
		return &fixed{AccessKeyID: id, SecretAccessKey: secret}
	}
	role := credentials.New(pair("role", "s"))
	for _, c := range []struct {
		local *fixed
		role  *credentials.Credentials
		want  string // the access key, or part of the error
	}{
		{pair("local", "s"), role, "local"},
		{pair("", ""), role, "role"},
		{pair("half", ""), role, errNoKeys.Error()},
		{pair("", ""), nil, errNoKeys.Error()},
		{pair("", ""), credentials.New(&fixed{err: errors.New("token expired")}), "token expired"},
	} {
		k := keys{credentials.Chain{Providers: []credentials.Provider{c.local}}, c.role}
		if v, err := k.RetrieveWithCredContext(nil); err != nil {
			wantError(t, err, "no S3 credentials", c.want)
		} else if v.AccessKeyID != c.want {
			t.Errorf("got the key %q, want %q", v.AccessKeyID, c.want)
		}
	}
}

// TestRoleFor checks when a role is considered. It never asks for the role's credentials.
func TestRoleFor(t *testing.T) {
	for _, c := range []struct {
		host, variable string
		want           bool
	}{
		{"s3.amazonaws.com", "", true},
		{"s3.amazonaws.com", "AWS_EC2_METADATA_DISABLED", false},
		{"127.0.0.1:9000", "", false},
		{"127.0.0.1:9000", "AWS_WEB_IDENTITY_TOKEN_FILE", true},
	} {
		env := func(name string) string { return map[string]string{c.variable: "true"}[name] }
		if got := roleFor(&url.URL{Host: c.host}, "", env) != nil; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
