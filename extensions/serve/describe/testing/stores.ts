/** Creates certificates and stores with the tools that operators use. */
import { execFileSync } from "node:child_process";

export const STORE_PASSWORD = "store-secret";
export const KEY_PASSWORD = "key-secret";

/** The client's certificate comes from an intermediate authority, so that its whole chain has to be sent. */
const SCRIPT = `
issue() {
  name=$1; shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name -keyout $name.key -out $name.crt "$@"
}
issue root
issue stranger
issue middle -CA root.crt -CAkey root.key
issue broker -CA root.crt -CAkey root.key -addext subjectAltName=IP:127.0.0.1
issue client -CA middle.crt -CAkey middle.key
cat broker.key broker.crt > broker.pem
openssl pkcs8 -topk8 -in client.key -passout pass:${KEY_PASSWORD} -out encrypted.key
cat encrypted.key client.crt middle.crt > client.pem
bundle() { openssl pkcs12 -export -name client -inkey client.key -in client.crt -certfile middle.crt -passout pass:${STORE_PASSWORD} "$@"; }
bundle -out client.p12
bundle -out rc2.p12 -legacy
bundle -out des.p12 -legacy -descert
tool() { keytool -J-XX:TieredStopAtLevel=1 -noprompt -storepass ${STORE_PASSWORD} "$@"; }
tool -importcert -file root.crt -keystore trust.jks -storetype JKS
tool -importcert -file root.crt -keystore trust.p12 -storetype PKCS12
tool -importkeystore -srckeystore client.p12 -srcstorepass ${STORE_PASSWORD} -alias client -keystore client.jks -storetype JKS -destkeypass ${KEY_PASSWORD}
tool -importcert -file root.crt -keystore trust.jceks -storetype JCEKS
tool -importkeystore -srckeystore client.p12 -srcstorepass ${STORE_PASSWORD} -keystore client.jceks -storetype JCEKS
tool -genkeypair -keyalg RSA -alias a -dname CN=stranger -keystore two-keys.p12
tool -genseckey -keyalg AES -keysize 128 -alias b -keystore two-keys.p12
tool -importkeystore -srckeystore client.p12 -srcstorepass ${STORE_PASSWORD} -keystore two-keys.p12
# The outer sequence gets an indefinite length, as Bouncy Castle writes it.
{ printf '\\060\\200'; tail -c +5 client.p12; printf '\\000\\000'; } > ber.p12
`;

export function createStores(folder: string): void {
  execFileSync("sh", ["-ec", SCRIPT], { cwd: folder, stdio: "pipe" });
}
