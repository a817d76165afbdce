package difftest

// library is the grammar for calls of library functions and operators, with valid and invalid arguments.
var library = grammar{
	"case": `return ‹strings› | return ‹patterns› | return ‹patterns› | return ‹format› | return ‹math›
		return ‹conversion› | return ‹basic› | local t = ‹sequence› ‹some change› return t, #t
		local t = ‹sequence› return ‹tables› | local a, b = ‹mixed›, ‹mixed› ‹operation›
		local a, b = ‹object›, ‹object› ‹operation› | return ‹dates›`,

	"text": `"" | "a" | "hello world" | 'A1 b22, C_3' | "\65\0\255\t" | [[x\n]] | [==[]]]==] | "(a(b))c" | " k = v "
		"aaa" | "10" | "^a.b%-$" | "\q\"\\"`,
	"str":   `‹text› | ‹text› | ‹text› | ‹text› | ‹text› | ‹text› | ‹text› .. ‹text› | 120 | 1/3 | ‹wrong›`,
	"wrong": `nil | true | {} | "z"`,
	"int": `‹small› | ‹small› | ‹small› | -‹small› | ‹digit› | 0 | 20 | -20 | "‹small›" | "010" | 2.7 | -1.5 | nil
		"0x2" | ‹wrong›`,
	"real":  `‹float› | ‹float› | ‹numeral› | ‹digit›.5 | -‹small›.5 | ‹digit›/7 | -‹small› | -1/0 | 2^‹digit›‹digit›`,
	"num":   `‹real› | ‹real› | ‹real› | ‹real› | ‹numeric› | ‹int›`,
	"range": ` | , ‹int› | , ‹int›, ‹int›`,

	"strings": `string.byte(‹str›‹range›) | string.sub(‹str›‹range›) | (‹text›):sub(‹int›, ‹int›) | string.len(‹str›)
		string.char(‹some digit›‹range›) | string.rep(‹str›‹range›) | string.reverse(‹str›) | string.upper(‹str›)
		string.lower(‹str›) | string.char() | ‹str› ‹order› ‹str› | (‹text›)[‹int›] | (‹text›):sub(2, 2^40)`,
	"patterns": `string.find(‹str›, ‹pattern›‹range›) | string.match(‹str›, ‹pattern›‹range›)
		string.find(‹str›, ‹str›, ‹int›, true) | string.gsub(‹str›, ‹pattern›, ‹replacement›‹range›)
		string.gsub(‹text›, ‹pattern›, ‹replacement›) | string.match(‹text›, "‹item›‹broken›‹item›")
		(function() for a, b in string.gmatch(‹str›, "‹class›‹some item›") do out(a, b) end end)()
		(function() for a, b in (‹text›):gmatch("‹class›*") do out(a, b) end end)()`,
	"pattern": `"‹some item›" | "‹item›" | "^‹some item›" | "‹some item›$" | "(‹item›)‹some item›" | "" | 1`,
	"item":    `‹class› | ‹class›* | ‹class›+ | ‹class›- | ‹class›? | (‹class›+) | (‹class›*) | (.-) | () | ‹odd›`,
	"odd":     `%b() | %baa | %f[%w] | %f[%W] | %1 | %2 | %0 | ) | ] | ^ | $ | - | %f`,
	"broken":  `( | [ | % | %b | [^ | [a-`,
	"class": `. | . | a | l | %a | %d | %s | %w | %p | %l | %u | %c | %x | %z | %A | %S | %W | %. | %% | [a-f] | [^%s]
		[%d_] | []a] | [^]] | [a-] | [%a-z] | [+-%]] | \255`,
	"replacement": `"" | "<%0>" | "%1%1" | "%2" | "%%" | "%a" | 1/3 | out | none | string.len | ‹wrong›
		{a = 1/3, l = false, [1] = "one", b = {}} | object("r", "index")`,

	"format": `string.format("%‹flags›‹width›‹precision›‹integer›", ‹whole›)
		string.format("<%‹flags›‹width›‹precision›‹fraction›>", printable(‹real›))
		string.format("%‹width›‹precision›s|%-‹width›s%%", ‹word›, ‹word›) | string.format("%‹width›c", 6‹digit›)
		string.format("%q", ‹word›) | string.format("%d %5.1f", ‹small›, "‹small›") | string.format("%‹bad›", 1)`,
	"flags":     ` | ‹flag› | ‹some flag›`,
	"flag":      `- | + | # | 0 | \032`,
	"width":     ` | ‹small› | 1‹digit›`,
	"precision": ` |  | . | .‹digit› | .1‹digit›`,
	"integer":   `d | i | u | o | x | X`,
	"fraction":  `e | E | f | g | G`,
	"whole":     `‹int› | ‹some digit› | 2^53 | -2^40 | 0 | 2^63 | 1e19`,
	"word":      `"" | "word" | 'a"b\\' | "é" | 12 | 0.1 + 0.2 | 1e100`,
	"bad":       `100d | .100f | ------d`,

	"math": `math.‹exact›(‹num›) | math.‹exact›(‹num›) | math.fmod(‹num›, ‹num›) | math.mod(‹num›, ‹num›)
		math.max(‹num›‹range›) | math.min(‹num›, ‹num›, 0/0) | math.ldexp(‹num›, ‹int›) | math.max()
		("%.9g"):format(printable(math.‹rounded›(‹digit›.‹some digit›))) | math.log10(1e‹digit›‹digit›)
		("%.9g"):format(math.atan2(‹float›+1e-99, ‹small›)) | math.pow(‹digit›‹digit›, "‹small›") | math.huge, math.pi
		("%.12g"):format(id(‹digit›.‹some digit›) ^ ‹digit›‹digit›.‹digit›) | id(‹real›) % ‹num› | ‹real› % ‹real›
		math.floor(id(‹digit›000) ^ (1/‹small›)) | id(10) ^ -‹digit› | math.log(2^‹digit›‹digit›) / math.log(2)`,
	"exact":   `abs | ceil | floor | sqrt | modf | frexp | deg | rad`,
	"rounded": `sin | cos | tan | asin | acos | atan | sinh | cosh | tanh | exp | log | log10`,
	"conversion": `tostring(printable(‹real›)) | printable(‹real›) .. "" | tonumber(‹num›) | tonumber(‹spelling›)
		‹spelling› + 0 | -‹spelling› | math.abs(‹spelling›) | tonumber(‹digits›, ‹base›) | tonumber() | tostring()
		table.concat{printable(‹real›)} | tostring(‹constant›) | tostring(object("o", "tostring"))`,
	"spelling":  `"‹some character›" | "‹digit›‹some character›" | "‹some character›‹digit›" | ‹numeric›`,
	"character": `0 | 1 | 7 | . | e | E | - | + | 0x | f | _ | 0b | 0o | p | \032 | \v | ,`,
	"digits":    `"‹some digit›" | ‹some digit› | "fF" | "0x1f" | " z " | "1.5" | "" | "+11" | ("f"):rep(16) | {}`,
	"base":      `2 | 8 | 10 | 16 | 16 | 36 | "16" | 1 | 37 | nil`,
	"basic": `select(‹int›, 1, nil, 3) | select("#"‹range›) | rawequal(‹int›, ‹int›) | rawget(‹sequence›, ‹int›)
		rawset({}, ‹int›, ‹int›) | next({}) | next({5}, ‹previous›) | type(‹int›) | type() | assert(‹constant›‹range›)
		getmetatable(setmetatable({}, {__metatable = ‹constant›})) | setmetatable(‹wrong›, ‹wrong›)
		setmetatable(setmetatable({}, {__metatable = ‹constant›}), nil) | #{ipairs(‹wrong›)} | #{pairs(‹wrong›)}
		pcall(error, ‹wrong›) | select(2, pcall(assert, false, "50%d")) | getmetatable("").__index == string`,
	"previous": `nil | 1`,
	"dates": `os.date("!%Y-%m-%d %H:%M:%S %a %b %j %U %c", ‹small›‹some digit›e5) | os.date("*t", "‹some digit›e6")
		os.time{year = 20‹digit›‹digit›, month = ‹int›, day = ‹int›, hour = ‹int›} | os.difftime(‹int›‹range›)`,

	"sequence": `{} | {‹some element›} | {‹some element›‹some element› n = 1} | {[0] = 0, [-1] = 1, ‹some element›}
		{"b", "a", "", "B"} | {[7.5] = 1, ‹some element›} | setmetatable({3, 1}, {__index = out, __newindex = rawset})`,
	"element": `‹digit›, | ‹digit›/3,`,
	"change": `table.insert(t, ‹digit›); | table.insert(t, math.min(#t + 1, ‹small›) .. "", 9); | t[#t + 1] = 4;
		out((table.remove(t))); | out((table.remove(t, ‹int›))); | t[#t] = nil; | table.sort(t); | table.insert(t, nil);
		table.sort(t, function(a, b) return a > b end); | for k in pairs(t) do t[k] = nil end;
		for k in pairs(t) do if k == #t then table.remove(t) elseif k == "n" then t.n = 2 end end;`,
	"tables": `unpack(t‹range›) | table.concat(t, ‹str›, ‹int›) | table.concat(t) | table.maxn(t) | table.getn(t)
		table.concat(t, ‹str›) | table.concat(t, ‹str›, ‹int›, #t - 1)
		table.foreachi(t, out) | table.foreach({x = 1}, out) | table.insert(t) | table.sort(t, ‹wrong›)
		table.insert(t, ‹int›, 1), t | table.maxn{[2^30] = 1} | table.getn(‹wrong›)`,

	"mixed":  `‹object› | ‹object› | ‹constant› | ‹small› | "01‹digit›" | ‹text›`,
	"object": `object(‹digit›, ‹events›) | object(‹digit›, ‹events›, ‹events›, ‹events›)`,
	"events": `"add", "sub", "mul", "unm" | "div", "mod", "pow" | "concat" | "eq", "lt" | "eq", "lt", "le"
		"index", "newindex", "call"`,
	"operation": `return a ‹operator› b | a = a ‹operator› b return a | return a ‹order› b | return -a | return a[b]
		a[b or 1] = 1 return a | return a(b, 1) | out(a(b)) | return 1 .. a .. 2 .. b .. 3 | return a ^ 2
		local t = setmetatable({}, {__index = a, __newindex = b}) t.k = 1 return t.j, b
		for x in a, b do return x end | return caught(pcall(a, b))`,
	"operator": `+ | - | * | / | % | ..`,
}
