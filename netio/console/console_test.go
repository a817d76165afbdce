package console

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func request(h http.Handler, method, path string, header http.Header) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, Prefix+path, nil), httptest.NewRecorder()
	r.Header = header
	h.ServeHTTP(w, r)
	return w
}

func TestDeepLinksGetThePageWithANewNonce(t *testing.T) {
	h, seen := Handler(), map[string]bool{}
	for _, path := range []string{"", "cluster", "players/ada.b?tab=wallet"} {
		w := request(h, "GET", path, nil)
		got := w.Header().Get("Content-Security-Policy")
		nonce := regexp.MustCompile(`'nonce-(\w{20,})'`).FindStringSubmatch(got)
		if w.Code != 200 || nonce == nil || strings.Contains(got, "unsafe") {
			t.Fatalf("%q: status %d, policy %q", path, w.Code, got)
		}
		if seen[nonce[1]] || !strings.Contains(w.Body.String(), nonce[1]) {
			t.Errorf("%q: the nonce is reused or missing from the page", path)
		}
		seen[nonce[1]] = true
	}
}

func TestAssetsAreCompressedAndRevalidated(t *testing.T) {
	h := Handler()
	files, _ := assets.ReadDir("dist/assets")
	for _, f := range files {
		path := "assets/" + f.Name()
		plain := request(h, "GET", path, nil)
		if plain.Code != 200 || plain.Header().Get("Content-Type") == "" {
			t.Errorf("%s: status %d, headers %v", path, plain.Code, plain.Header())
		}
		z, err := gzip.NewReader(request(h, "GET", path, http.Header{"Accept-Encoding": {"br, gzip"}}).Body)
		if err != nil {
			t.Fatal(err)
		}
		if body, _ := io.ReadAll(z); string(body) != plain.Body.String() {
			t.Errorf("%s: the compressed file differs", path)
		}
		if w := request(h, "GET", path, http.Header{"If-None-Match": {plain.Header().Get("ETag")}}); w.Code != 304 {
			t.Errorf("%s: revalidation returned status %d", path, w.Code)
		}
	}
}

func TestUnknownAssetsAndMethods(t *testing.T) {
	if w := request(Handler(), "GET", "assets/missing.js", nil); w.Code != 404 {
		t.Errorf("a missing asset: status %d", w.Code)
	}
	if w := request(Handler(), "POST", "", nil); w.Code != 405 {
		t.Errorf("POST: status %d", w.Code)
	}
}
