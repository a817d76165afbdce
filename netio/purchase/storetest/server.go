// Package storetest provides a mock of the app stores, for use as provider_mock_url. It signs data
// with real keys and checks the server's credentials as the stores document it. Each test sets the
// responses for its purchases.
package storetest

import (
	"cmp"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/crypto/ocsp"
)

// The app that the mock knows, and its secret at all stores.
const (
	App    = "com.example"
	Secret = "hush-store-secret"
)

// The prefixes of request keys. A key is the request's host and path, followed by the receipt,
// purchase ID or page token if that is not in the path.
const (
	Apple        = "buy.itunes.apple.com/verifyReceipt"
	AppleSandbox = "sandbox.itunes.apple.com/verifyReceipt"
	AppleOCSP    = "ocsp.invalid/" // followed by the certificate's position in the Chain
	Google       = "androidpublisher.googleapis.com/androidpublisher/v3/applications/" + App +
		"/purchases/"
	GoogleToken = "oauth2.googleapis.com/token"
	Huawei      = "orders-dre.iap.cloud.huawei.eu/applications/purchases/tokens/verify"
	Samsung     = "iap.samsungapps.com/iap/v6/receipt"
)

// Object is a JSON object.
type Object = map[string]any

// Server is the mock. It is safe for concurrent use.
type Server struct {
	URL string
	Key *rsa.PrivateKey // the key of Google's service account, and Huawei's signing key
	*Chain

	mu        sync.Mutex
	responses map[string]any
	requests  map[string]int
	token     string // the valid access token
}

// New starts a Server that stops when the test ends.
func New(t testing.TB) *Server {
	s := &Server{Key: must(rsa.GenerateKey(nil, 1024)), Chain: NewChain(), token: "hush-token",
		responses: map[string]any{}, requests: map[string]int{}}
	for at := range 2 {
		s.Set(fmt.Sprint(AppleOCSP, at), s.OCSP(at, ocsp.Good, at+1))
	}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// Set sets the response for a request key: an Object, an HTTP status, raw text, or a func() any
// that returns one of these. Other requests get status 404.
func (s *Server) Set(key string, response any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responses[key] = response
}

// Requests returns how many requests had the given key.
func (s *Server) Requests(key string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests[key]
}

// RevokeTokens invalidates the access tokens that were issued so far.
func (s *Server) RevokeTokens() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token += "x"
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := s.respond(r)
	if f, ok := response.(func() any); ok {
		response = f()
	}
	switch v := response.(type) {
	case nil:
		http.NotFound(w, r)
	case int:
		w.Header().Set("Retry-After", "7")
		w.WriteHeader(v)
		fmt.Fprint(w, JSON(Object{"error": Object{"code": v, "message": Secret}}))
	case string:
		fmt.Fprint(w, v)
	default:
		fmt.Fprint(w, JSON(v))
	}
}

func (s *Server) respond(r *http.Request) any {
	var body struct {
		Receipt                 string `json:"receipt-data"`
		Password, PurchaseToken string
	}
	path, inQuery := r.URL.Path[1:], cmp.Or(r.FormValue("purchaseID"), r.FormValue("token"))
	_ = json.NewDecoder(r.Body).Decode(&body) // only some requests have a JSON body
	key, auth := path+body.Receipt+body.PurchaseToken+inQuery, r.Header.Get("Authorization")
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests[key]++
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte("APPAT:"+s.token))
	switch {
	case strings.HasSuffix(path, "/token") && s.authenticates(r):
		return Object{"access_token": s.token, "expires_in": 3600, "token_type": "Bearer"}
	case strings.HasSuffix(path, "/token"):
		return http.StatusBadRequest
	case strings.HasPrefix(path, Google) && auth != "Bearer "+s.token,
		path == Huawei && auth != basic:
		return http.StatusUnauthorized
	case strings.HasSuffix(path, ":acknowledge") && r.Method != http.MethodPost:
		return http.StatusMethodNotAllowed
	case body.Receipt != "" && body.Password != Secret:
		return Object{"status": 21004}
	}
	return s.responses[key]
}

// authenticates checks a request for an access token.
func (s *Server) authenticates(r *http.Request) bool {
	if r.PostFormValue("grant_type") == "client_credentials" {
		return r.FormValue("client_id") == App && r.FormValue("client_secret") == Secret
	}
	claims := jwt.MapClaims{}
	_, err := jwt.ParseWithClaims(r.FormValue("assertion"), claims,
		func(*jwt.Token) (any, error) { return &s.Key.PublicKey, nil },
		jwt.WithAudience("https://"+GoogleToken), jwt.WithIssuer(App), jwt.WithExpirationRequired())
	return err == nil && claims["scope"] == "https://www.googleapis.com/auth/androidpublisher"
}

// JSON encodes a value.
func JSON(v any) string { return string(must(json.Marshal(v))) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
