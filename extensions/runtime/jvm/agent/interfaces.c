/* The machine's network interfaces: `lo`, and `eth0` with the address of its host name. */
#include <string.h>

#include "machine.h"

enum { LOOPBACK = 1, ETHERNET = 2, INTERFACES = 2 };
static const char *const NAMES[] = {[LOOPBACK] = "lo", [ETHERNET] = "eth0"};
#define ADDRESS "Ljava/net/InetAddress;"
#define INTERFACE "Ljava/net/NetworkInterface;"

static jobject addressOf(JNIEnv *env, int index) {
  jclass class = (*env)->FindClass(env, "java/net/InetAddress");
  const char *getter = index == LOOPBACK ? "getLoopbackAddress" : "getLocalHost";
  return (*env)->CallStaticObjectMethod(env, class, (*env)->GetStaticMethodID(env, class, getter, "()" ADDRESS));
}

static void setField(JNIEnv *env, jobject object, const char *name, const char *type, jobject value) {
  (*env)->SetObjectField(env, object, (*env)->GetFieldID(env, (*env)->GetObjectClass(env, object), name, type), value);
}

static jobject bindingsOf(JNIEnv *env, jobject address) {
  jclass class = (*env)->FindClass(env, "java/net/InterfaceAddress");
  jobject binding = (*env)->AllocObject(env, class);
  setField(env, binding, "address", ADDRESS, address);
  (*env)->SetShortField(env, binding, (*env)->GetFieldID(env, class, "maskLength", "S"), 8);
  return (*env)->NewObjectArray(env, 1, class, binding);
}

static jobject byIndex(JNIEnv *env, jclass class, jint index) {
  if (index < 1 || index > INTERFACES) return NULL;
  jobject address = addressOf(env, index);
  if (address == NULL) return NULL;
  jobject addresses = (*env)->NewObjectArray(env, 1, (*env)->FindClass(env, "java/net/InetAddress"), address);
  jstring name = (*env)->NewStringUTF(env, NAMES[index]);
  jmethodID constructor = (*env)->GetMethodID(env, class, "<init>", "(Ljava/lang/String;I[" ADDRESS ")V");
  jobject interface = (*env)->NewObject(env, class, constructor, name, index, addresses);
  setField(env, interface, "displayName", "Ljava/lang/String;", name);
  setField(env, interface, "bindings", "[Ljava/net/InterfaceAddress;", bindingsOf(env, address));
  setField(env, interface, "childs", "[" INTERFACE, (*env)->NewObjectArray(env, 0, class, NULL));
  return interface;
}

static jobject all(JNIEnv *env, jclass class) {
  jobjectArray interfaces = (*env)->NewObjectArray(env, INTERFACES, class, NULL);
  for (int index = 1; index <= INTERFACES; index++) {
    jobject interface = byIndex(env, class, index);
    if (interface == NULL) return NULL;
    (*env)->SetObjectArrayElement(env, interfaces, index - 1, interface);
  }
  return interfaces;
}

static jobject byName(JNIEnv *env, jclass class, jstring name) {
  const char *text = (*env)->GetStringUTFChars(env, name, NULL);
  int index = INTERFACES;
  while (index > 0 && strcmp(text, NAMES[index]) != 0) index--;
  (*env)->ReleaseStringUTFChars(env, name, text);
  return byIndex(env, class, index);
}

static jobject byAddress(JNIEnv *env, jclass class, jobject address) {
  jmethodID equals = (*env)->GetMethodID(env, (*env)->GetObjectClass(env, address), "equals", "(Ljava/lang/Object;)Z");
  for (int index = 1; index <= INTERFACES; index++) {
    jobject own = addressOf(env, index);
    if (own == NULL) return NULL;
    if ((*env)->CallBooleanMethod(env, address, equals, own)) return byIndex(env, class, index);
  }
  return NULL;
}

static jboolean isBound(JNIEnv *env, jclass class, jobject address) { return byAddress(env, class, address) != NULL; }
static jboolean yes(JNIEnv *env, jclass class) { return 1; }
static jboolean no(JNIEnv *env, jclass class) { return 0; }
static jboolean isLoopback(JNIEnv *env, jclass class, jstring name, jint index) { return index == LOOPBACK; }
static jint mtu(JNIEnv *env, jclass class, jstring name, jint index) { return index == LOOPBACK ? 65536 : 1500; }

/* ID generators use it to tell machines apart. Like Docker's, it is 02:42 followed by the IP address. */
static jbyteArray macAddress(JNIEnv *env, jclass class, jbyteArray address, jstring name, jint index) {
  if (index == LOOPBACK || address == NULL) return NULL;
  jbyte bytes[6] = {0x02, 0x42};
  (*env)->GetByteArrayRegion(env, address, 0, 4, bytes + 2);
  jbyteArray mac = (*env)->NewByteArray(env, sizeof bytes);
  if (mac) (*env)->SetByteArrayRegion(env, mac, 0, sizeof bytes, bytes);
  return mac;
}

void *interfaceNative(const char *name) {
  static const struct {
    const char *name;
    void *function;
  } natives[] = {
    {"getAll", all}, {"getByIndex0", byIndex}, {"getByName0", byName}, {"getByInetAddress0", byAddress},
    {"boundInetAddress0", isBound}, {"isUp0", yes}, {"isLoopback0", isLoopback}, {"isP2P0", no},
    {"supportsMulticast0", no}, {"getMTU0", mtu}, {"getMacAddr0", macAddress},
  };
  for (size_t i = 0; i < sizeof natives / sizeof *natives; i++)
    if (strcmp(name, natives[i].name) == 0) return natives[i].function;
  return NULL;
}
