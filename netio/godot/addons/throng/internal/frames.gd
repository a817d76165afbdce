extends RefCounted
# The frame header, and the messages that concern the connection. The manual's page on the protocol
# specifies them.

const Reader := preload("reader.gd")
const Writer := preload("writer.gd")

const HELLO := 0x0001
const GOODBYE := 0x0002
const PING := 0x0003
const MISSED := 0x0004
const MOVE := 0x0006
const SESSION_END := 0x0204
const FOLLOW := 0x0303
const UNFOLLOW := 0x0304
const MATCH_SEND := 0x0c01

const REPLY := 1
const ERROR := 2
const NO_REPLY := 4

const VERSION := 1
const HEADER_BYTES := 12
const MOVED := 1009
const HELLO_EXPECTED := 2001
const SESSION_REPLACED := 2006
const GOODBYE_REASONS: Dictionary[int, String] = {
	1008: ThrongError.GAME_CLOSED,
	2005: ThrongError.SESSION_ENDED,
	SESSION_REPLACED: ThrongError.SESSION_REPLACED,
	2007: ThrongError.GAME_OUTDATED,
}


class Hello:
	var provider: String
	var credential: String
	var nonce: PackedByteArray
	var resume: PackedByteArray
	var reconnects: bool # an automatic reconnect must not replace a newer login
	var game_version: String
	var moves: bool # it accepts an offer to move
	var rejoins: bool # the player is away in the earlier run's matches, until the game joins one

	func encode() -> PackedByteArray:
		var w := Writer.new()
		w.array(13)
		w.number(VERSION)
		w.number(VERSION)
		w.string(provider)
		w.string(credential)
		w.bytes(nonce)
		w.string("throng-godot")
		if resume:
			w.bytes(resume)
		else:
			w.nil()
		w.boolean(true) # the client answers pings
		w.boolean(reconnects)
		w.string(game_version)
		w.boolean(true) # the client can move
		w.boolean(moves)
		w.boolean(rejoins)
		return w.data_array


class Welcome:
	var user := ""
	var requests_max := 1
	var frame_bytes_max := 64 << 10
	var session := ""
	var resume := PackedByteArray()
	var resumed := false
	var streams := PackedStringArray()
	var trace := ""
	var set_back_at := 0

	func read(r: Reader) -> void:
		var n := r.array(11)
		r.skip(1) # the version
		user = r.id()
		requests_max = maxi(r.number(), 1)
		frame_bytes_max = r.number()
		r.skip(1) # the server's name
		session = r.session()
		resume = r.bytes()
		resumed = r.boolean()
		for _i in r.array():
			streams.append(r.stream())
		r.skip(1) # tokens, for a kind of login that the addon does not use
		trace = r.bytes().hex_encode()
		if n > 11:
			set_back_at = r.number()


static func frame(kind: int, flags: int, id: int, body: PackedByteArray) -> PackedByteArray:
	var head := StreamPeerBuffer.new()
	head.big_endian = true
	head.put_u32(HEADER_BYTES - 4 + body.size())
	head.put_u16(kind)
	head.put_u16(flags)
	head.put_u32(id)
	return head.data_array + body


static func read_error(r: Reader) -> ThrongError:
	var n := r.array(4)
	var error := ThrongError.new(ThrongError._code_of(r.number()), r.string())
	error.retry_after = r.number() / 1000.0
	error.outcome_unknown = r.boolean()
	error.from_script = n > 4 and r.boolean()
	if n > 5:
		error.reason = r.string()
	return r.error() if r.problem else error


static func read_goodbye(r: Reader) -> ThrongError:
	r.array(3)
	var error := goodbye(r.number(), r.string())
	error.retry_after = r.number() / 1000.0
	return r.error() if r.problem else error


static func goodbye(number: int, text: String) -> ThrongError:
	var error := ThrongError.new(ThrongError.Code.FAILED_PRECONDITION, text)
	if number < 2000:
		error.code = ThrongError.Code.UNAVAILABLE
	error.code = ThrongError._GOODBYE_CODES.get(number, error.code)
	error.reason = GOODBYE_REASONS.get(number, "")
	error.goodbye = number
	return error
