/* The native methods of kafkatrial.Image. */
#include "machine.h"

#if HAS_IMAGES
#include <string.h>

#include "image-state.h"

/* ---- HotSpot's flags, found through the tables that it exports for debuggers ---- */

static uint64_t exported(const char *table, const char *suffix) {
  char name[80];
  snprintf(name, sizeof name, "gHotSpotVM%s%s", table, suffix);
  return *(uint64_t *)original(name);
}

/* Returns a column of the row for the type JVMFlag, or for one of its fields. */
static uint64_t describeFlag(const char *field, const char *column) {
  const char *table = field ? "Struct" : "Type";
  uint64_t stride = exported(table, "EntryArrayStride"), typeAt = exported(table, "EntryTypeNameOffset");
  uint64_t fieldAt = field ? exported(table, "EntryFieldNameOffset") : 0;
  for (char *row = (char *)exported(table, "s"); *(char **)(row + typeAt); row += stride)
    if (!strcmp(*(char **)(row + typeAt), "JVMFlag") && (!field || !strcmp(*(char **)(row + fieldAt), field)))
      return *(uint64_t *)(row + exported(table, column));
  die("this JVM does not describe its flags");
}

/* Returns the address of a flag's value. */
static void *flagNamed(const char *name) {
  uint64_t size = describeFlag(NULL, "EntrySizeOffset");
  uint64_t nameAt = describeFlag("_name", "EntryOffsetOffset"), valueAt = describeFlag("_addr", "EntryOffsetOffset");
  for (char *flag = *(char **)describeFlag("flags", "EntryAddressOffset"); *(char **)(flag + nameAt); flag += size)
    if (!strcmp(*(char **)(flag + nameAt), name)) return *(void **)(flag + valueAt);
  die("this JVM lacks a compiler flag");
}

/* The flag must have the type intx. */
JNIEXPORT void JNICALL Java_kafkatrial_Image_setFlag(JNIEnv *env, jclass class, jstring name, jlong value) {
  const char *text = (*env)->GetStringUTFChars(env, name, NULL);
  *(int64_t *)flagNamed(text) = value;
  (*env)->ReleaseStringUTFChars(env, name, text);
}

JNIEXPORT void JNICALL Java_kafkatrial_Image_awaitCompiler(JNIEnv *env, jclass class) { awaitQuiet(); }

/* ---- the heap and classes ---- */

static jvmtiIterationControl JNICALL tagObject(jlong classTag, jlong size, jlong *tag, void *unused) {
  *tag = 1;
  return JVMTI_ITERATION_CONTINUE;
}

JNIEXPORT jobjectArray JNICALL Java_kafkatrial_Image_instancesOf(JNIEnv *env, jclass class, jclass wanted) {
  jint count = 0;
  jobject *found;
  (*ti)->AddCapabilities(ti, &(jvmtiCapabilities){.can_tag_objects = 1});
  (*ti)->IterateOverInstancesOfClass(ti, wanted, JVMTI_HEAP_OBJECT_EITHER, tagObject, NULL);
  if ((*ti)->GetObjectsWithTags(ti, 1, &(jlong){1}, &count, &found, NULL) != JVMTI_ERROR_NONE) die("cannot walk the heap");
  jobjectArray all = (*env)->NewObjectArray(env, count, wanted, NULL);
  for (int i = 0; i < count; i++) {
    (*env)->SetObjectArrayElement(env, all, i, found[i]);
    (*ti)->SetTag(ti, found[i], 0);
  }
  (*ti)->Deallocate(ti, (unsigned char *)found);
  return all;
}

static void throwIfFailed(JNIEnv *env, jvmtiError error) {
  char *name = NULL;
  if (error == JVMTI_ERROR_NONE) return;
  (*ti)->GetErrorName(ti, error, &name);
  (*env)->ThrowNew(env, (*env)->FindClass(env, "java/lang/IllegalArgumentException"), name);
  (*ti)->Deallocate(ti, (unsigned char *)name);
}

JNIEXPORT void JNICALL Java_kafkatrial_Image_addJar(JNIEnv *env, jclass class, jstring jar) {
  const char *path = (*env)->GetStringUTFChars(env, jar, NULL);
  jvmtiError error = (*ti)->AddToSystemClassLoaderSearch(ti, path);
  (*env)->ReleaseStringUTFChars(env, jar, path);
  throwIfFailed(env, error);
}

JNIEXPORT void JNICALL Java_kafkatrial_Image_redefine(JNIEnv *env, jclass class, jobjectArray targets, jobjectArray classFiles) {
  int count = (*env)->GetArrayLength(env, targets);
  jvmtiClassDefinition definitions[count];
  jbyteArray arrays[count];
  (*env)->EnsureLocalCapacity(env, 2 * count);
  for (int i = 0; i < count; i++) {
    arrays[i] = (*env)->GetObjectArrayElement(env, classFiles, i);
    definitions[i] = (jvmtiClassDefinition){(*env)->GetObjectArrayElement(env, targets, i), (*env)->GetArrayLength(env, arrays[i]),
                                            (unsigned char *)(*env)->GetByteArrayElements(env, arrays[i], NULL)};
  }
  jvmtiError error = (*ti)->RedefineClasses(ti, count, definitions);
  for (int i = 0; i < count; i++) (*env)->ReleaseByteArrayElements(env, arrays[i], (jbyte *)definitions[i].class_bytes, JNI_ABORT);
  throwIfFailed(env, error);
}

/* ---- saving ---- */

JNIEXPORT jobjectArray JNICALL Java_kafkatrial_Image_save(JNIEnv *env, jclass class) {
  char *usesCompiler = flagNamed("UseCompiler");
  saveImage();
  /* From here on, this is a restored process. Unless it is saved again, it ends too soon for compilation to pay off. */
  *usesCompiler = options.savesImage != 0;
  forgetSockets();
  resumeThreads();
  int count;
  char **arguments = restoredArguments(&count);
  jobjectArray all = (*env)->NewObjectArray(env, count, (*env)->FindClass(env, "java/lang/String"), NULL);
  for (int i = 0; i < count; i++) (*env)->SetObjectArrayElement(env, all, i, (*env)->NewStringUTF(env, arguments[i]));
  return all;
}
#endif
