/* The agent's entry point: option parsing, native method replacement and process exit. */
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "machine.h"

Options options = {.host = "localhost"};
jvmtiEnv *ti;
FILE *trace;

void die(const char *why) {
  fprintf(stderr, "kafka-trial: %s\n", why);
  _exit(70);
}

void *original(const char *name) {
  void *found = dlsym(RTLD_DEFAULT, name);
  if (found) return found;
  fprintf(stderr, "kafka-trial: this JVM has no %s\n", name);
  _exit(70);
}

void replace(JNIEnv *env, const char *class, const char *name, const char *signature, void *function) {
  jclass c = (*env)->FindClass(env, class);
  JNINativeMethod method = {(char *)name, (char *)signature, function};
  if (c != NULL && (*env)->RegisterNatives(env, c, &method, 1) == 0) return;
  fprintf(stderr, "kafka-trial: this JVM has no %s.%s%s\n", class, name, signature);
  _exit(70);
}

int hasMethod(JNIEnv *env, const char *class, const char *name, const char *signature, int isStatic) {
  jclass c = (*env)->FindClass(env, class);
  jmethodID id = c == NULL ? NULL : isStatic ? (*env)->GetStaticMethodID(env, c, name, signature)
                                             : (*env)->GetMethodID(env, c, name, signature);
  (*env)->ExceptionClear(env);
  return id != NULL;
}

/* ---- exit ---- */

void end(int code) {
  TRACE("%lld exit %d steps %llu\n", (long long)now, code, (unsigned long long)steps);
  if (trace) fflush(trace);
  sendMessage('E', code, NULL, 0);
  flushPipe();
  _exit(code);
}

/* Called after System.exit has run all shutdown hooks. */
static void halt(JNIEnv *env, jclass class, jint code) {
  if (!begun) _exit(code);
  pthread_mutex_lock(&lock);
  observeTurn(env);
  end(code);
}

/* Called after the last thread ends. Only the launcher knows whether main threw an exception. */
static void onExit(int code, void *nothing) {
  if (begun) end(code);
}

/* ---- startup ---- */

/*
 * The iteration order of Set.of and Map.of depends on a salt, which the JIT inlines during startup,
 * so it must be seeded from the start. The JDK calls this function for the salt before it falls
 * back on the clock.
 */
#define SOURCE_OF_SALT "Java_jdk_internal_misc_CDS_getRandomSeedForDumping"

static int isSalted;

static jlong salt(JNIEnv *env, jclass class) {
  isSalted = 1;
  return (jlong)((options.seed + 1) * 0x9E3779B97F4A7C15ULL | 1);
}

/* Methods have no names this early in startup, so identify them by their C function. */
static void JNICALL onBind(jvmtiEnv *ti_, JNIEnv *env, jthread thread, jmethodID method, void *address, void **instead) {
  Dl_info function;
  if (!isSalted && dladdr(address, &function) && function.dli_sname && !strcmp(function.dli_sname, SOURCE_OF_SALT))
    *instead = salt;
  else onNativeBind(ti_, env, thread, method, address, instead);
  watchFileChanges(address, instead);
  watchFileAccess(address, instead);
}

/* Initializes the agent's Java side on the main thread, before the application runs. */
static void prepare(JNIEnv *env) {
  Dl_info library;
  char jar[4096];
  dladdr((void *)prepare, &library);
  const char *name = strrchr(library.dli_fname, '/') + 1;
  snprintf(jar, sizeof jar, "%.*smachine.jar", (int)(name - library.dli_fname), library.dli_fname);
  if ((*ti)->AddToSystemClassLoaderSearch(ti, jar) != JVMTI_ERROR_NONE) die("the agent's classes are missing");
  jclass loader = (*env)->FindClass(env, "java/lang/ClassLoader"), class = (*env)->FindClass(env, "java/lang/Class");
  jobject system = (*env)->CallStaticObjectMethod(env, loader,
      (*env)->GetStaticMethodID(env, loader, "getSystemClassLoader", "()Ljava/lang/ClassLoader;"));
  jclass machine = (*env)->CallObjectMethod(env, system,
      (*env)->GetMethodID(env, loader, "loadClass", "(Ljava/lang/String;)Ljava/lang/Class;"),
      (*env)->NewStringUTF(env, "kafkatrial.Machine"));
  jmethodID moduleOf = (*env)->GetMethodID(env, class, "getModule", "()Ljava/lang/Module;");
  if (machine != NULL) {
    jobject base = (*env)->CallObjectMethod(env, loader, moduleOf), own = (*env)->CallObjectMethod(env, machine, moduleOf);
    (*ti)->AddModuleOpens(ti, base, "java.util", own);
    (*ti)->AddModuleOpens(ti, base, "java.util.concurrent", own);
    jmethodID begin = (*env)->GetStaticMethodID(env, machine, "prepare", "(Ljava/lang/String;)V");
    (*env)->CallStaticVoidMethod(env, machine, begin, (*env)->NewStringUTF(env, library.dli_fname));
  }
  if (!(*env)->ExceptionCheck(env)) return;
  (*env)->ExceptionDescribe(env);
  die("the agent's Java side failed to initialize");
}

static void JNICALL onInit(jvmtiEnv *ti_, JNIEnv *env, jthread thread) {
  if (!isSalted) die("this JVM does not let the agent seed the iteration order of sets");
  registerClock(env);
  registerThreads(env);
  registerMonitors(env);
  registerDisk(env);
  replace(env, "java/lang/Shutdown", "halt0", "(I)V", halt);
  on_exit(onExit, NULL);
  prepare(env);
}

/* seed=7,host=shop1,shuffle=1,sync=1,trace=file */
void readOptions(char *text) {
  char *rest = NULL;
  for (char *word = strtok_r(text, ",", &rest); word; word = strtok_r(NULL, ",", &rest)) {
    char *value = strchr(word, '=');
    if (value == NULL) die("an agent option has no value");
    *value++ = 0;
    if (!strcmp(word, "seed")) options.seed = strtoull(value, NULL, 10);
    else if (!strcmp(word, "host")) options.host = value;
    else if (!strcmp(word, "shuffle")) options.shuffles = atoi(value);
    else if (!strcmp(word, "sync")) options.syncs = atoi(value);
    else if (!strcmp(word, "slack")) options.slack = atoll(value);
    else if (!strcmp(word, "carry")) options.carries = atoi(value) && canCarry();
    else if (!strcmp(word, "redirect")) options.redirects = atoi(value);
    else if (!strcmp(word, "image")) options.savesImage = atoi(value);
    else if (!strcmp(word, "trace")) options.trace = value;
    else die("unknown agent option");
  }
}

/*
 * With -XX:-VMContinuations, virtual threads are bound to OS threads and differ only in their start
 * and end events. The Java 17 headers have no names for those events.
 */
enum { VIRTUAL_THREADS_BIT = 44, VIRTUAL_THREAD_START = 87, VIRTUAL_THREAD_END = 88 };

static void setCallbacks(const jvmtiEventCallbacks *callbacks) {
  jvmtiCapabilities wanted = {.can_get_owned_monitor_info = 1};
  ((uint8_t *)&wanted)[VIRTUAL_THREADS_BIT / 8] = 1 << VIRTUAL_THREADS_BIT % 8;
  if ((*ti)->AddCapabilities(ti, &wanted) != JVMTI_ERROR_NONE) {
    (*ti)->SetEventCallbacks(ti, callbacks, sizeof *callbacks);
    return;
  }
  union {
    jvmtiEventCallbacks named;
    jvmtiEventThreadStart numbered[VIRTUAL_THREAD_END - JVMTI_MIN_EVENT_TYPE_VAL + 1];
  } all = {.named = *callbacks};
  all.numbered[VIRTUAL_THREAD_START - JVMTI_MIN_EVENT_TYPE_VAL] = onThreadStart;
  all.numbered[VIRTUAL_THREAD_END - JVMTI_MIN_EVENT_TYPE_VAL] = onThreadEnd;
  (*ti)->SetEventCallbacks(ti, &all.named, sizeof all);
  (*ti)->SetEventNotificationMode(ti, JVMTI_ENABLE, (jvmtiEvent)VIRTUAL_THREAD_START, NULL);
  (*ti)->SetEventNotificationMode(ti, JVMTI_ENABLE, (jvmtiEvent)VIRTUAL_THREAD_END, NULL);
}

JNIEXPORT jint JNICALL Agent_OnLoad(JavaVM *vm, char *text, void *reserved) {
  /* Kill the JVM when the simulator dies, even by kill -9. */
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (text) readOptions(strdup(text));
  if (options.trace && (trace = fopen(options.trace, "w"))) setlinebuf(trace);
  openPipe();
  installSandbox();
  if (options.redirects) beginAbsolutePaths();
  beginWatchdog();
  if ((*vm)->GetEnv(vm, (void **)&ti, JVMTI_VERSION_1_2) != JNI_OK) return JNI_ERR;
  jvmtiCapabilities capabilities = {
    .can_generate_monitor_events = 1, .can_get_monitor_info = 1, .can_generate_native_method_bind_events = 1,
    /* Requested early, this makes the JIT record what it inlines, so a redefinition discards little code. */
    .can_redefine_classes = options.savesImage != 0,
  };
  if ((*ti)->AddCapabilities(ti, &capabilities) != JVMTI_ERROR_NONE) return JNI_ERR;
  jvmtiEventCallbacks callbacks = {
    .VMInit = onInit,
    .ThreadStart = onThreadStart,
    .ThreadEnd = onThreadEnd,
    .MonitorContendedEnter = onContended,
    .NativeMethodBind = onBind,
  };
  setCallbacks(&callbacks);
  jvmtiEvent events[] = {JVMTI_EVENT_VM_INIT, JVMTI_EVENT_THREAD_START, JVMTI_EVENT_THREAD_END,
                         JVMTI_EVENT_MONITOR_CONTENDED_ENTER, JVMTI_EVENT_NATIVE_METHOD_BIND};
  for (size_t i = 0; i < sizeof events / sizeof *events; i++)
    (*ti)->SetEventNotificationMode(ti, JVMTI_ENABLE, events[i], NULL);
  return JNI_OK;
}

/* Called by the main thread before the application runs. */
JNIEXPORT void JNICALL Java_kafkatrial_Machine_begin(JNIEnv *env, jclass class) {
  beginHostNames(env);
  beginThreads(env);
}

JNIEXPORT jlong JNICALL Java_kafkatrial_Machine_seed(JNIEnv *env, jclass class) { return (jlong)options.seed; }
