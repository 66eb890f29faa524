/* The native side of kafkatrial.Observer and kafkatrial.FieldPath. */
#include <string.h>

#include "machine.h"

static jobject observer;
static jmethodID reportMethod, startedMethod;

JNIEXPORT void JNICALL Java_kafkatrial_Observer_install(JNIEnv *env, jobject installed) {
  jclass class = (*env)->GetObjectClass(env, installed);
  reportMethod = (*env)->GetMethodID(env, class, "report", "()[B");
  startedMethod = (*env)->GetMethodID(env, class, "starting", "(Ljava/lang/Thread;)V");
  observer = (*env)->NewGlobalRef(env, installed);
}

/* Runs the observer as a free thread, so that it spends no virtual time and never yields. */
static jobject callObserver(JNIEnv *env, jthread starting) {
  Thread *own = self;
  jobject result = NULL;
  jthrowable pending = (*env)->ExceptionOccurred(env);
  (*env)->ExceptionClear(env);
  self = NULL;
  if (starting) (*env)->CallVoidMethod(env, observer, startedMethod, starting);
  else result = (*env)->CallObjectMethod(env, observer, reportMethod);
  self = own;
  if ((*env)->ExceptionCheck(env)) die("the observer threw an exception");
  if (pending) (*env)->Throw(env, pending);
  return result;
}

void observeStart(JNIEnv *env, jthread thread) {
  if (observer) callObserver(env, thread);
}

void observeTurn(JNIEnv *env) {
  jbyteArray report = observer ? callObserver(env, NULL) : NULL;
  if (report == NULL) return;
  jbyte *bytes = (*env)->GetByteArrayElements(env, report, NULL);
  sendMessageFirst('V', bytes, (uint32_t)(*env)->GetArrayLength(env, report));
  (*env)->ReleaseByteArrayElements(env, report, bytes, JNI_ABORT);
  (*env)->DeleteLocalRef(env, report);
}

/* This is done on demand, because libraries behave differently if they can use the JDK's internals. */
JNIEXPORT void JNICALL Java_kafkatrial_FieldPath_exportUnsafe(JNIEnv *env, jclass class) {
  jobject base = (*env)->GetModule(env, (*env)->FindClass(env, "java/lang/Object"));
  (*ti)->AddModuleExports(ti, base, "jdk.internal.misc", (*env)->GetModule(env, class));
}

/* Unlike reflection, this does not load the types of the class's fields. */
JNIEXPORT jint JNICALL Java_kafkatrial_FieldPath_describe(JNIEnv *env, jclass class, jclass owner, jstring field) {
  enum { STATIC = 0x8 };
  const char *wanted = (*env)->GetStringUTFChars(env, field, NULL);
  jint count = 0, found = 0;
  jfieldID *fields = NULL;
  if ((*ti)->GetClassFields(ti, owner, &count, &fields) != JVMTI_ERROR_NONE) die("cannot list a class's fields");
  for (int i = 0; i < count && found == 0; i++) {
    char *name = NULL, *signature = NULL;
    jint modifiers = 0;
    (*ti)->GetFieldName(ti, owner, fields[i], &name, &signature, NULL);
    (*ti)->GetFieldModifiers(ti, owner, fields[i], &modifiers);
    if (!strcmp(name, wanted) && !(modifiers & STATIC)) found = modifiers << 8 | signature[0];
    (*ti)->Deallocate(ti, (unsigned char *)name);
    (*ti)->Deallocate(ti, (unsigned char *)signature);
  }
  (*ti)->Deallocate(ti, (unsigned char *)fields);
  (*env)->ReleaseStringUTFChars(env, field, wanted);
  return found;
}
