/** The HTTP headers that carry credentials. */
import { encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { isCredentialName } from "../../../../src/scenario/applications/secret-references.ts";

type Headers = { readonly [name: string]: string };

const BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const SCHEME = /^(?:Bearer|Basic|Token) +/i;
const CONCEALED = /^(\{\{\s*secret [^{}]*\}\}|\[secret [^\]]*\])$/;

function base64Of(text: string): string {
  const bits = [...encodeUtf8(text)].map((one) => one.charCodeAt(0).toString(2).padStart(8, "0"));
  const digits = (bits.join("").match(/.{1,6}/g) ?? []).map(
    (six) => BASE64[Number.parseInt(six.padEnd(6, "0"), 2)],
  );
  return digits.join("").padEnd(Math.ceil(digits.length / 4) * 4, "=");
}

/** `Basic user:password` is encoded on its way out, so that the login can be a reference. */
export function headerAsSent(name: string, value: string): string {
  const [, login] = /^Basic +(.*:.*)/i.exec(value) ?? [];
  return login !== undefined && /authorization$/i.test(name) ? `Basic ${base64Of(login)}` : value;
}

/** Hides a credential even if its source is unknown, as with a key in the application's own code. */
export function withoutCredentials<Message extends { readonly headers: Headers }>(
  message: Message,
): Message {
  const headers = Object.entries(message.headers).map(([name, value]) => {
    const [scheme = ""] = SCHEME.exec(value) ?? [];
    const isExposed = isCredentialName(name) && !CONCEALED.test(value.slice(scheme.length));
    return [name, isExposed ? `${scheme}[secret ${name}]` : value];
  });
  return { ...message, headers: Object.fromEntries(headers) };
}
