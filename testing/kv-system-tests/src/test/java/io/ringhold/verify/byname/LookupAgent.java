package io.ringhold.verify.byname;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ObjectStreamClass;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.foreign.Linker;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.security.ProtectionDomain;
import java.util.List;

/// A Java agent that makes the JDK tell [LookupLog] what is reached by name. GraalVM has such an
/// agent, but a plain JDK has not.
public final class LookupAgent implements ClassFileTransformer {
  private static final int RESULT = -1;

  /// @param slot the local variable that is reported when one of the methods returns
  private record Hook(Class<?> owner, String methods, int slot, String kind) {
    ClassTransform transform() {
      return ClassTransform.transformingMethodBodies(
          method -> method.methodName().stringValue().matches(methods),
          (code, element) -> {
            if (element instanceof ReturnInstruction) {
              report(slot == RESULT ? code.dup() : code.aload(slot), kind);
            }
            code.with(element);
          });
    }
  }

  private static final List<Hook> HOOKS =
      List.of(
          new Hook(Class.class, "forName", RESULT, "type"),
          new Hook(Class.class, "get(Declared)?(Method|Field|Constructor)s?", 0, "type"),
          new Hook(Class.class, "getRecordComponents", 0, "type"),
          new Hook(Class.class, "get(Declared)?(Method|Field|Constructor)", RESULT, "member"),
          new Hook(Method.class, "invoke", 0, "member"),
          new Hook(Constructor.class, "newInstanceWithCaller", 0, "member"),
          new Hook(Field.class, "get|set", 0, "member"),
          new Hook(MethodHandles.Lookup.class, "resolveOrFail", RESULT, "member"),
          new Hook(Proxy.class, "newProxyInstance", RESULT, "proxy"),
          new Hook(ObjectStreamClass.class, "writeNonProxy|initNonProxy", 0, "serializable"),
          new Hook(Class.class, "resolveName", RESULT, "resource"),
          new Hook(ClassLoader.class, "getResources?", 1, "resource"),
          new Hook(Linker.class, "nativeLinker", RESULT, "foreign"),
          new Hook(System.class, "load(Library)?", 0, "foreign"));

  /// The JVM calls `loadClass` for every class that it links, so here the callers are changed.
  private static final ClassTransform LOAD_CLASS =
      ClassTransform.transformingMethodBodies((code, element) -> {
        code.with(element);
        if (element instanceof InvokeInstruction call && call.name().equalsString("loadClass")) {
          report(code.dup(), "type");
        }
      });

  public static void premain(String unused, Instrumentation jvm) throws Exception {
    MethodHandles.lookup().ensureInitialized(LookupLog.class);
    jvm.addTransformer(new LookupAgent(), true);
    jvm.retransformClasses(HOOKS.stream().map(Hook::owner).distinct().toArray(Class<?>[]::new));
  }

  private static void report(CodeBuilder code, String kind) {
    code.ldc(kind)
        .invokestatic(
            ClassDesc.of(LookupLog.class.getName()),
            "reached",
            MethodTypeDesc.of(CD_void, CD_Object, CD_String));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] bytes) {
    try {
      if (loaded != null) {
        for (Hook hook : HOOKS) {
          if (hook.owner() == loaded) {
            bytes = change(bytes, ClassLoader.getSystemClassLoader(), hook.transform());
          }
        }
        return bytes;
      }
      if (loader != null
          && LookupLog.isWatched(name.replace('/', '.'))
          && new String(bytes, ISO_8859_1).contains("loadClass")) {
        return change(bytes, loader, LOAD_CLASS);
      }
    } catch (RuntimeException | LinkageError e) {
      // The JVM would go on without a word.
      LookupLog.write("unobserved", name, "", e.toString());
    }
    return null;
  }

  private static byte[] change(byte[] bytes, ClassLoader loader, ClassTransform transform) {
    var files =
        ClassFile.of(
            ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(loader)));
    return files.transformClass(files.parse(bytes), transform);
  }
}
