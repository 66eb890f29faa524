/*
 * Replaces late-bound native methods that query the machine for host names, addresses and process
 * IDs.
 */
#include <string.h>

#include "machine.h"

static jclass names;
static jmethodID addressesOf, nameOf;

void beginHostNames(JNIEnv *env) {
  names = (*env)->NewGlobalRef(env, (*env)->FindClass(env, "kafkatrial/Names"));
  addressesOf = (*env)->GetStaticMethodID(env, names, "addressesOf", "(Ljava/lang/String;)[Ljava/net/InetAddress;");
  nameOf = (*env)->GetStaticMethodID(env, names, "nameOf", "([B)Ljava/lang/String;");
}

static jobject lookUp(JNIEnv *env, jobject this, jstring host) {
  return (*env)->CallStaticObjectMethod(env, names, addressesOf, host);
}

static jstring lookBack(JNIEnv *env, jobject this, jbyteArray address) {
  return (*env)->CallStaticObjectMethod(env, names, nameOf, address);
}

static jstring ownName(JNIEnv *env, jobject this) { return (*env)->NewStringUTF(env, options.host); }
static jboolean isReachable(JNIEnv *env, jobject this) { return 0; }

/* The process ID is 1, as in a container. */
static jlong processId(JNIEnv *env, jclass class) { return 1; }
static jint processIdOfBean(JNIEnv *env, jobject this) { return 1; }
static jlong startedAt(JNIEnv *env, jobject this) { return (origin + wallOffset) / 1000000; }
static jlong upTime(JNIEnv *env, jobject this) { return (now - origin) / 1000000; }

/*
 * Disable GC notifications. Listeners such as Micrometer's would run in real time, outside the
 * simulation.
 */
static void noNotifications(JNIEnv *env, jobject this) {}

static jint noProcess(JNIEnv *env, jobject this) {
  (*env)->ThrowNew(env, (*env)->FindClass(env, "java/io/IOException"), "a trial starts no other programs");
  return -1;
}

static const struct Native {
  const char *class, *name;
  void *function;
} natives[] = {
  {"Ljava/net/Inet4AddressImpl;", "lookupAllHostAddr", lookUp},
  {"Ljava/net/Inet4AddressImpl;", "getHostByAddr", lookBack},
  {"Ljava/net/Inet4AddressImpl;", "getLocalHostName", ownName},
  {"Ljava/net/Inet4AddressImpl;", "isReachable0", isReachable},
  {"Ljava/lang/ProcessHandleImpl;", "getCurrentPid0", processId},
  {"Ljava/lang/ProcessImpl;", "forkAndExec", noProcess},
  {"Lcom/sun/management/internal/GarbageCollectorExtImpl;", "setNotificationEnabled", noNotifications},
  {"Lsun/management/VMManagementImpl;", "getProcessId", processIdOfBean},
  {"Lsun/management/VMManagementImpl;", "getStartupTime", startedAt},
  {"Lsun/management/VMManagementImpl;", "getUptime0", upTime},
};

static void *nativeOf(const char *class, const char *name) {
  if (strcmp(class, "Ljava/net/NetworkInterface;") == 0) return interfaceNative(name);
  for (size_t i = 0; i < sizeof natives / sizeof *natives; i++)
    if (strcmp(name, natives[i].name) == 0 && strcmp(class, natives[i].class) == 0) return natives[i].function;
  return NULL;
}

/* Called when the JVM binds a native method, which lets the agent substitute its own function. */
void JNICALL onNativeBind(jvmtiEnv *ti_, JNIEnv *env, jthread thread, jmethodID method, void *address, void **instead) {
  char *name = NULL, *class = NULL;
  jclass owner;
  if ((*ti)->GetMethodName(ti, method, &name, NULL, NULL) != JVMTI_ERROR_NONE) return;
  (*ti)->GetMethodDeclaringClass(ti, method, &owner);
  (*ti)->GetClassSignature(ti, owner, &class, NULL);
  void *function = class == NULL ? NULL : nativeOf(class, name);
  if (function != NULL) *instead = function;
  (*ti)->Deallocate(ti, (unsigned char *)name);
  (*ti)->Deallocate(ti, (unsigned char *)class);
}
