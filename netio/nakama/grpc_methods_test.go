package nakama

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/nakama/protobuf"
	"github.com/thronggrid/throng/netio/nakama/protobuf/prototest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// sampleCall is a line of testdata/calls.txt.
type sampleCall struct{ method, request, reply, caller, code, body string }

// service describes Nakama's gRPC service independently of the server's structs.
type service struct {
	prototest.Messages
	samples []sampleCall
	byName  map[string]sampleCall
}

func readService() *service {
	s := &service{byName: make(map[string]sampleCall),
		Messages: must(prototest.Describe(string(must(os.ReadFile("testdata/messages.txt")))))}
	for line := range strings.Lines(string(must(os.ReadFile("testdata/calls.txt")))) {
		if f := strings.Fields(line); f[0] != "#" {
			s.byName[f[0]] = sampleCall{f[0], f[1], f[2], f[3], f[4], f[5]}
			s.samples = append(s.samples, s.byName[f[0]])
		}
	}
	return s
}

func parseObject(b []byte) (o object) {
	err := json.Unmarshal(b, &o)
	return must(o, err)
}

// overREST sends a gRPC request message, given as JSON, to the method's REST route.
func (w *grpcWorld) overREST(method, auth, request string) object {
	all := slices.Concat(api.Methods,
		[]api.Method{{Name: "Healthcheck", Route: "GET /healthcheck"}, {Name: "RpcFunc", Route: "GET /v2/rpc/{id}"}})
	i := slices.IndexFunc(all, func(m api.Method) bool { return m.Name == method })
	if i < 0 {
		return failed(int(codes.Unimplemented), "the method is not in the table")
	}
	m, query := all[i], url.Values{}
	for name, value := range parseObject([]byte(request)) {
		switch list, isList := value.([]any); {
		case strings.Contains(m.Route, "{"+name+"}"):
			m.Route = strings.Replace(m.Route, "{"+name+"}", value.(string), 1)
		case m.Body == "*":
		case m.Body == name:
			request = string(must(json.Marshal(value)))
		case isList:
			for _, item := range list {
				query.Add(name, item.(string))
			}
		default:
			query.Add(name, fmt.Sprint(value))
		}
	}
	reply := bodyOf(w, w.ask(m.Route+"?"+query.Encode(), request, "Authorization", auth))
	delete(reply, "error") // an RPC error repeats its message here
	return reply
}

// variable matches the parts of a reply that can differ between two servers: tokens, times, IDs and cursors.
var variable = regexp.MustCompile(`eyJ[^"]+|20\d\d-\d\d-\d\dT[^"]+|\w{8}-\w{4}-\w{4}-\w{4}-\w{12}|cursor":"[^"]+`)

// playSamples makes all sample calls on a new server, and returns the replies.
func playSamples(
	t *testing.T, now time.Time, send func(w *grpcWorld, method, auth, request string) object, o ...func(*Options),
) []string {
	w := newGRPCWorld(t, o...)
	w.shards.SetTime(now.UnixMicro())
	w.board(leaderboard.CreateRequest{Board: "best"})
	w.board(leaderboard.CreateRequest{Board: "cup",
		Tournament: &leaderboard.Rules{Title: "Cup", Category: 7, Start: now.Unix() - 1, Duration: 3600}})
	auth, values := map[string]string{"key": basic(apiKey)}, object{"bob": grid.UserID("custom", "custom-bob")}
	for _, name := range []string{"ann", "bob", "cat"} {
		token, refresh := w.login("custom-"+name, name)
		auth[name], values["refresh"] = "Bearer "+token, refresh
	}
	var replies []string
	for _, c := range w.api.samples {
		request := os.Expand(c.body, func(name string) string { return fmt.Sprint(values[name]) })
		reply := send(w, c.method, auth[c.caller], request)
		if c.method == "CreateGroup" {
			values["group"] = reply["id"]
		}
		if code, _ := reply["code"].(float64); fmt.Sprint(code) != c.code {
			t.Errorf("%s: got %v, want code %s", c.method, reply, c.code)
		}
		text := must(json.Marshal(reply))
		if reply["code"] == nil { // REST includes some zero values that protobuf omits
			text = must(w.api.JSON(c.reply, must(w.api.Bytes(c.reply, text))))
		}
		text = must(json.Marshal(parseObject(text)))
		replies = append(replies, c.method+" "+variable.ReplaceAllString(string(text), "*"))
	}
	return replies
}

func TestGRPCAnswersLikeREST(t *testing.T) {
	if n := len(readService().byName); n != 90 {
		t.Errorf("the samples cover %d methods, but Nakama has 90", n)
	}
	now := time.Now()
	rest := playSamples(t, now, (*grpcWorld).overREST)
	for i, got := range playSamples(t, now, (*grpcWorld).overGRPC) {
		if got != rest[i] {
			t.Errorf("gRPC: %s\nREST: %s", got, rest[i])
		}
	}
}

// fill sets each field that has a protobuf number to a distinct value. Only the bool at position flag is true. The
// counter n numbers the fields.
func fill(v reflect.Value, n *int, flag int) {
	*n++
	at := start.Add(time.Duration(*n) * time.Second)
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n, flag)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), n, flag)
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("key"), reflect.ValueOf(fmt.Sprint(*n)))
	case reflect.String:
		v.SetString(at.Format(time.RFC3339)) // valid even for a field that is a Timestamp on the wire
	case reflect.Bool:
		v.SetBool(*n == flag)
	case reflect.Struct:
		if p, is := v.Addr().Interface().(*time.Time); is {
			*p = at
		}
		for _, f := range api.FieldsOf(v.Type()) {
			if f.Tag.Get("pb") != "-" {
				fill(v.FieldByIndex(f.Index), n, flag)
			}
		}
	default:
		v.SetInt(int64(*n))
	}
}

// TestGRPCFieldNumbers checks the name, number and type of every field against testdata/messages.txt.
func TestGRPCFieldNumbers(t *testing.T) {
	s := readService()
	check := func(name string, typ reflect.Type, codec *protobuf.Codec) {
		for flag, fields := 0, 0; flag <= fields; flag++ {
			sent, read := reflect.New(typ), reflect.New(typ).Interface()
			fields = 0
			fill(sent.Elem(), &fields, flag)
			wire := must(s.Bytes(name, must(json.Marshal(sent.Interface()))))
			if err := codec.Read(wire, read); err != nil || !reflect.DeepEqual(read, sent.Interface()) {
				t.Fatalf("%s: decoded %+v, %v, want %+v", name, read, err, sent)
			}
			got, err := s.JSON(name, codec.Append(nil, read))
			if want := must(s.JSON(name, wire)); err != nil || string(got) != string(want) {
				t.Fatalf("%s: encoded %s, %v, want %s", name, got, err, want)
			}
		}
	}
	for _, m := range api.Methods {
		if c, inNakama := s.byName[m.Name]; inNakama {
			b := must(newProtoBinding(nil, m))
			check(c.request, b.Request, b.request)
			if c.reply == "StorageObjects" { // one struct serves both messages; a read leaves its cursor empty
				c.reply = "StorageObjectList"
			}
			check(c.reply, b.Reply, b.reply)
		}
	}
}

func methodWith[Q any]() api.Method {
	return api.Method{Name: "New", Handler: api.Handle(func(*api.Call, *Q) (*api.Empty, error) { return nil, nil })}
}

func TestGRPCDeclarationMistakes(t *testing.T) {
	type page struct {
		Limit int `json:"limit" pb:"1"`
	}
	for want, m := range map[string]api.Method{
		`.By: the tag pb:"" has no number`: methodWith[struct{ By int }](),
		`.By: pointer to a non-message type: add ",value"`: methodWith[struct {
			By *int `pb:"1"`
		}](),
		".By: has the number 2 of another field": methodWith[struct {
			page `pb:"limit=2"`
			By   int `pb:"2"`
		}](),
		`no field "limt" to renumber`: methodWith[struct {
			page `pb:"limt=2"`
		}](),
	} {
		_, err := new(Server).grpcMethods([]api.Method{m})
		if text := fmt.Sprint(err); !strings.Contains(text, want) || !strings.Contains(text, "API method New") {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestGRPCAuthorization also sends each method an empty message. REST cannot, if the route has a wildcard.
func TestGRPCAuthorization(t *testing.T) {
	w := newGRPCWorld(t)
	for _, name := range slices.Sorted(maps.Keys(must(w.grpcMethods(api.Methods)))) {
		token, _ := w.login("custom-"+name, "")
		right, wrong := "Bearer "+token, basic(apiKey)
		if slices.ContainsFunc(api.Methods, func(m api.Method) bool { return m.Name == name && m.Login }) {
			right, wrong = wrong, right
		}
		for _, auth := range []string{"", wrong, right, right + "x"} {
			_, got := w.invoke(name, nil, []string{"grpcgateway-authorization", auth})
			allowed := auth == right || name == "Healthcheck"
			if (got.Code() != codes.Unauthenticated) != allowed || strings.Contains(got.Message(), "server log") {
				t.Errorf("%s with %.12q: %v", name, auth, got)
			}
		}
	}
}
