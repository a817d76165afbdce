// Package console serves the files of the web console, a browser application for the admin API.
//
// The application's source is in web, and "make console" builds it into dist. The built files are
// committed and embedded, so that building the server does not need Node.
//
// The files hold no data and are served without a login. The admin API checks every request that
// the application makes.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"crypto/sha256"
	"embed"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

// Prefix is the URL path under which the console is served.
const Prefix = "/console/"

//go:embed dist/assets
var assets embed.FS

//go:embed dist/index.html
var index string

// policy is the content security policy. The component library creates style elements, which are
// allowed by a nonce: a random value that replaces noncePlaceholder in each response. Images may be
// data: URLs, because the API sends the QR code for an authenticator app in that form.
const policy = "default-src 'none'; script-src 'self'; " +
	"style-src 'self' 'nonce-" + noncePlaceholder + "'; img-src 'self' data:; font-src 'self'; " +
	"connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

const noncePlaceholder = "STYLE_NONCE"

// contentTypes is used instead of package mime, whose results depend on the operating system.
var contentTypes = map[string]string{
	".css":   "text/css; charset=utf-8",
	".js":    "text/javascript; charset=utf-8",
	".svg":   "image/svg+xml",
	".txt":   "text/plain; charset=utf-8",
	".woff2": "font/woff2",
}

// Handler returns the handler for all paths under Prefix. Every path outside the assets folder gets
// the application's HTML page, which then shows the view that the path names.
func Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+Prefix, serveIndex)
	mux.Handle("GET "+Prefix+"assets/", http.NotFoundHandler())
	files, _ := assets.ReadDir("dist/assets") // the compiler checks that the folder exists
	for _, f := range files {
		load := sync.OnceValue(func() *asset { return loadAsset(f.Name()) })
		mux.HandleFunc("GET "+Prefix+"assets/"+f.Name(),
			func(w http.ResponseWriter, r *http.Request) { load().serve(w, r) })
	}
	return mux
}

func serveIndex(w http.ResponseWriter, _ *http.Request) {
	withNonce := strings.NewReplacer(noncePlaceholder, rand.Text())
	head := w.Header()
	head.Set("Content-Type", "text/html; charset=utf-8")
	head.Set("Content-Security-Policy", withNonce.Replace(policy))
	head.Set("Cache-Control", "no-store")
	head.Set("Referrer-Policy", "same-origin")
	head.Set("X-Frame-Options", "DENY")
	_, _ = withNonce.WriteString(w, index) // an error means that the client has left
}

// asset is an embedded script, style sheet, font or image.
type asset struct {
	contentType, etag string
	plain, gzipped    []byte
}

// loadAsset reads and compresses an embedded file. Both happen in memory and cannot fail.
func loadAsset(name string) *asset {
	plain, _ := assets.ReadFile("dist/assets/" + name)
	var gzipped bytes.Buffer
	z := gzip.NewWriter(&gzipped)
	_, _ = z.Write(plain)
	_ = z.Close()
	return &asset{contentType: contentTypes[path.Ext(name)], plain: plain, gzipped: gzipped.Bytes(),
		etag: fmt.Sprintf(`W/"%x"`, sha256.Sum256(plain))}
}

func (a *asset) serve(w http.ResponseWriter, r *http.Request) {
	head, body := w.Header(), a.plain
	head.Set("Content-Type", a.contentType)
	head.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	// File names stay the same across releases, so browsers must revalidate their copies.
	head.Set("Cache-Control", "no-cache")
	head.Set("ETag", a.etag)
	head.Set("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		head.Set("Content-Encoding", "gzip")
		body = a.gzipped
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}
