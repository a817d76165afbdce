// The web globals that npm packages commonly expect. A program gets them if it mentions one.
(() => {
  const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  const replacement = 0xfffd;

  function fromCodes(codes) {
    let text = "";
    for (let i = 0; i < codes.length; i += 4096) {
      text += String.fromCodePoint(...codes.slice(i, i + 4096));
    }
    return text;
  }

  function utf8Of(character) {
    let c = character.codePointAt(0);
    if (c >= 0xd800 && c <= 0xdfff) c = replacement;
    if (c < 0x80) return [c];
    const tail = (shift) => 0x80 | ((c >> shift) & 63);
    if (c < 0x800) return [0xc0 | (c >> 6), tail(0)];
    if (c < 0x10000) return [0xe0 | (c >> 12), tail(6), tail(0)];
    return [0xf0 | (c >> 18), tail(12), tail(6), tail(0)];
  }

  globalThis.TextEncoder ??= class TextEncoder {
    get encoding() {
      return "utf-8";
    }

    encode(text = "") {
      text = String(text);
      const bytes = new Uint8Array(3 * text.length);
      return bytes.slice(0, this.encodeInto(text, bytes).written);
    }

    encodeInto(text, bytes) {
      let read = 0;
      let written = 0;
      for (const character of String(text)) {
        const encoded = utf8Of(character);
        if (written + encoded.length > bytes.length) break;
        for (const byte of encoded) bytes[written++] = byte;
        read += character.length;
      }
      return { read, written };
    }
  };

  globalThis.TextDecoder ??= class TextDecoder {
    constructor(label = "utf-8", { fatal = false, ignoreBOM = false } = {}) {
      if (!/^\s*(unicode-1-1-)?utf-?8\s*$/i.test(label)) {
        throw new RangeError(`TextDecoder supports only UTF-8, not ${label}`);
      }
      Object.assign(this, { encoding: "utf-8", fatal, ignoreBOM, rest: [], begun: false });
    }

    decode(input = new Uint8Array(0), { stream = false } = {}) {
      let bytes = ArrayBuffer.isView(input)
        ? new Uint8Array(input.buffer, input.byteOffset, input.byteLength)
        : new Uint8Array(input);
      if (this.rest.length > 0) bytes = Uint8Array.from([...this.rest, ...bytes]);
      const codes = [];
      const begun = this.begun;
      this.rest = [];
      this.begun = false;
      for (let i = 0; i < bytes.length; ) {
        const start = i;
        const first = bytes[i++];
        let left = first < 0x80 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
        let code = left === 0 ? first : first & (63 >> left);
        // The range of the second byte excludes overlong forms and surrogates.
        let low = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
        let high = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
        const valid = first < 0x80 || (first >= 0xc2 && first <= 0xf4);
        for (; valid && left > 0 && bytes[i] >= low && bytes[i] <= high; left--) {
          code = (code << 6) | (bytes[i++] & 63);
          low = 0x80;
          high = 0xbf;
        }
        if (left === 0) codes.push(code);
        else if (valid && stream && i === bytes.length) this.rest = [...bytes.subarray(start)];
        else if (this.fatal) throw new TypeError("the data is not valid UTF-8");
        else codes.push(replacement);
      }
      this.begun = stream && (begun || codes.length > 0);
      if (!begun && !this.ignoreBOM && codes[0] === 0xfeff) codes.shift();
      return fromCodes(codes);
    }
  };

  globalThis.btoa ??= function btoa(text) {
    text = String(text);
    if (/[^\0-\xff]/.test(text)) throw new Error("btoa: the text has characters above U+00FF");
    const codes = [];
    for (let i = 0; i < text.length; i += 3) {
      const bits = (text.charCodeAt(i) << 16) | (text.charCodeAt(i + 1) << 8) | text.charCodeAt(i + 2);
      for (let j = 0; j < 4; j++) {
        codes.push((i + j > text.length ? "=" : alphabet[(bits >> (18 - 6 * j)) & 63]).charCodeAt(0));
      }
    }
    return fromCodes(codes);
  };

  globalThis.atob ??= function atob(text) {
    text = String(text).replace(/[\t\n\f\r ]/g, "");
    if (text.length % 4 === 0) text = text.replace(/==?$/, "");
    if (text.length % 4 === 1 || /[^A-Za-z0-9+/]/.test(text)) throw new Error("atob: the text is not Base64");
    const codes = [];
    for (let i = 0, bits = 0; i < text.length; i++) {
      bits = (bits << 6) | alphabet.indexOf(text[i]);
      if (i % 4 > 0) codes.push((bits >> (6 - 2 * (i % 4))) & 255);
    }
    return fromCodes(codes);
  };
})();
