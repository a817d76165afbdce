package nakama

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/grpc"
	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/nakama/protobuf"
)

const grpcService = "nakama.api.Nakama"

// grpcMethods returns a gRPC method for each API method, plus Healthcheck and RpcFunc. Its error
// lists the message fields that have no valid protobuf tag.
func (s *Server) grpcMethods(methods []api.Method) (map[string]grpc.Method, error) {
	rpcCodec, err := protobuf.New(reflect.TypeFor[rpcMessage]())
	errs := []error{err}
	all := map[string]grpc.Method{
		"Healthcheck": s.serveGRPC(s.checkReady, constant([]byte{}, nil), s.clientError),
		"RpcFunc": s.serveGRPC(anyone,
			func(q *request) (any, error) { return s.serveRPCMessage(q, rpcCodec) },
			func(_ *http.Request, err error) *fault.Error { return fault.Of(err) }),
	}
	for _, m := range methods {
		b, err := newProtoBinding(s, m)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("API method %s: %w", m.Name, err))
		case all[m.Name] != nil:
			errs = append(errs, fmt.Errorf("API method %s: the name is already used", m.Name))
		default:
			auth, h := s.protect(&m, b.serve)
			all[m.Name] = s.serveGRPC(auth, h, s.clientError)
		}
	}
	return all, errors.Join(errs...)
}

// serveGRPC adapts a handler whose reply is an encoded protobuf message. The convert function turns
// a failure into the error that the client receives.
func (s *Server) serveGRPC(
	auth authorize, h handler, convert func(*http.Request, error) *fault.Error,
) grpc.Method {
	return func(c *grpc.Call) ([]byte, error) {
		q := s.newRequest(nil, c.Request)
		q.grpc = c
		const gatewayHeader = "Grpcgateway-Authorization" // Nakama accepts this name too
		if value := q.Header[gatewayHeader]; value != nil && q.Header["Authorization"] == nil {
			q.Header["Authorization"] = value
		}
		delete(q.Header, gatewayHeader)
		var reply any
		err := s.options.Refuse()
		if err == nil {
			reply, err = q.run(auth, h)
		}
		if err == nil {
			return reply.([]byte), nil
		}
		e := convert(q.Request, err)
		if seconds := retryAfter(e); seconds != "" {
			c.SetTrailer("retry-after", seconds)
		}
		return nil, e
	}
}

// readMessage decodes the request message of a gRPC call into the struct that p points to.
func (q *request) readMessage(codec *protobuf.Codec, p any) error {
	b, err := q.grpc.Message()
	if err != nil {
		return err
	}
	if err := codec.Read(b, p); err != nil {
		return fault.InvalidOrOver(errors.Is(err, protobuf.ErrLongList),
			"invalid request message: %v", err)
	}
	return nil
}

// protoBinding maps protobuf messages to the request and reply structs of an API method.
type protoBinding struct {
	api.Method
	server         *Server
	request, reply *protobuf.Codec
}

func newProtoBinding(s *Server, m api.Method) (*protoBinding, error) {
	if m.Reply.Kind() == reflect.Pointer {
		m.Reply = m.Reply.Elem()
	}
	request, requestErr := protobuf.New(m.Request)
	reply, replyErr := protobuf.New(m.Reply)
	request.LimitLists(storage.ChangedObjectsMax)
	return &protoBinding{m, s, request, reply}, errors.Join(requestErr, replyErr)
}

// serve decodes a gRPC request, calls the API method between its hooks, and encodes the reply. The
// request passes through JSON, so that it is validated by the same decoder as a REST request.
func (b *protoBinding) serve(q *request) (any, error) {
	message := b.NewRequest()
	if err := q.readMessage(b.request, message); err != nil {
		return nil, err
	}
	encoded, err := json.Marshal(message)
	hook := b.server.options.Calls.HookNamed(b.Name)
	if err == nil && (hook == nil || hook.Before == nil) {
		message, err = b.DecodeRequest(encoded)
	}
	if err != nil {
		return nil, err
	}
	var out []byte
	m := b.Method
	m.Handle = func(c *api.Call, request any) (reply any, err error) {
		err = b.server.limitLarge(&b.Method, c, request, func() (err error) {
			if reply, err = b.Handle(c, request); err == nil {
				out = b.encode(reply)
			}
			return err
		})
		return reply, err
	}
	_, err = m.Serve(&q.Call, hook, message, encoded)
	return out, err
}

// encode returns the protobuf form of a reply, which is a struct or a pointer to one.
func (b *protoBinding) encode(reply any) []byte {
	p := reflect.New(b.Reply)
	if v := reflect.Indirect(reflect.ValueOf(reply)); v.IsValid() {
		p.Elem().Set(v)
	}
	return b.reply.Append(nil, p.Interface())
}

// rpcMessage is both the request and the reply of the gRPC method RpcFunc.
type rpcMessage struct {
	ID      string `pb:"1"`
	Payload string `pb:"2"`
	HTTPKey string `pb:"3"`
}

var errRPCID = fault.New(fault.InvalidArgument, "RPC ID must be set")

// serveRPCMessage calls a module's RPC function for a gRPC client.
func (s *Server) serveRPCMessage(q *request, codec *protobuf.Codec) (any, error) {
	var m rpcMessage
	if err := q.readMessage(codec, &m); err != nil {
		return nil, err
	}
	if strings.HasPrefix(q.Header.Get("Authorization"), "Bearer ") {
		m.HTTPKey = "" // over gRPC, Nakama prefers the token
	}
	if err := s.authorizeRPC(q, m.HTTPKey); err != nil {
		return nil, err
	}
	if m.ID == "" {
		return nil, errRPCID
	}
	if err := httpserver.Reroute(q.Request, apiPath+"rpc/"+m.ID); err != nil {
		return nil, err
	}
	var query url.Values
	q.Peer.Header, query = splitMetadata(q.Header)
	payload, err := s.callRPC(q, m.ID, m.Payload, query)
	return codec.Append(nil, &rpcMessage{Payload: payload}), err
}

// splitMetadata returns the headers and query parameters that an RPC function sees for a gRPC call.
// As in Nakama, names are in lower case, and the prefix "q_" marks a query parameter.
func splitMetadata(metadata http.Header) (headers, query map[string][]string) {
	headers, query = make(map[string][]string), make(map[string][]string)
	for name, values := range metadata {
		if name, isQuery := strings.CutPrefix(strings.ToLower(name), "q_"); isQuery {
			query[name] = values
		} else {
			headers[name] = values
		}
	}
	return headers, query
}
