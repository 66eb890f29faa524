import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { reasonOfCrash } from "../../runtime/jvm/crash.ts";
import { installation } from "../../runtime/jvm/installation.ts";
import { packJar, programOfJar } from "../../runtime/jvm/jar.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { stampsOfJava } from "./application.ts";
import { programOfArguments } from "./argument-file.ts";
import { type BuildTool, buildToolOf } from "./build-tools.ts";
import { lateClasses } from "./late-classes.ts";
import { programOfProject, stampsOfProject } from "./project.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-program-"));
const at = (path: string) => join(folder, path);
afterAll(() => rmSync(folder, { recursive: true }));

function write(path: string, text = ""): string {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
  return at(path);
}

function java(commandLine: readonly string[]): string {
  return execFileSync(installation().java.command, commandLine, {
    cwd: folder,
    encoding: "utf8",
  }).trim();
}

describe("an argument file", () => {
  it("resolves its class path relative to its folder, with jars sorted", () => {
    for (const path of ["lib/b.jar", "lib/a.jar", "lib/notes", "my classes/A"]) write(path);
    const text = `# it's a comment\n-Dword="a #b" --class-path='my classes':lib/*\norders.Service now`;
    const classPath = ["my classes", "lib/a.jar", "lib/b.jar"].map(at).join(":");
    expect(programOfArguments(write("a.args", text)).commandLine).toEqual([
      "-Dword=a #b",
      "--class-path",
      classPath,
      "orders.Service",
      "now",
    ]);
  });

  it.each([
    ["orders.Service", "expected a class path and a main class"],
    ["-cp . -ea", "expected a class path and a main class"],
    ["-cp gone/* orders.Service", "the class path entry gone/* does not exist"],
  ])("rejects %s", (text, message) => {
    expect(() => programOfArguments(write("b.args", text))).toThrow(message);
  });
});

it("builds a Maven module from the project that lists it", () => {
  write("all/pom.xml", "<module>apps/shop</module><!-- <module>old</module> -->");
  const rootOf = (pom: string) => buildToolOf(dirname(pom))?.rootOf(dirname(pom));
  expect(rootOf(write("all/apps/shop/pom.xml"))).toBe(at("all"));
  expect(rootOf(write("all/old/pom.xml"))).toBe(at("all/old"));
});

it("reports only the non-waiting threads of a thread dump", () => {
  const dump = [
    "it ran and ran\n2026-01-01\nFull thread dump OpenJDK:",
    '"main" #1\n\tat jdk.internal.misc.Unsafe.park(Native Method)',
    '"worker" #2\n\tat Loop.run(Loop.java:3)',
  ];
  expect(reasonOfCrash(dump.join("\n\n"))).toBe(
    'it ran and ran; "worker" at Loop.run(Loop.java:3)',
  );
});

describe.skipIf(missing !== "")(
  `with Java${missing && `: ${missing}`}`,
  { timeout: 120_000 },
  () => {
    beforeAll(() => {
      vi.stubEnv("XDG_CACHE_HOME", at("cache"));
      const hello =
        'package shop; class Hello { public static void main(String[] a) { System.out.println("hello"); } }';
      const own = ["junit/kafkatrial/KafkaTrial.java", "testing/Expectations.java"];
      const sources = [
        write("Hello.java", hello),
        ...own.map((one) => join(import.meta.dirname, one)),
      ];
      execFileSync("javac", ["-J-XX:TieredStopAtLevel=1", "-d", at("classes"), ...sources]);
      return () => vi.unstubAllEnvs();
    }, 120_000);

    it("unpacks a Spring Boot jar and keeps its library order", () => {
      const launcher = "org.springframework.boot.loader.la\r\n unch.JarLauncher";
      write("boot/META-INF/MANIFEST.MF", `Main-Class: ${launcher}\r\nStart-Class: shop.Hello\r\n`);
      write("boot/BOOT-INF/classpath.idx", '- "BOOT-INF/lib/z.jar"\n- "BOOT-INF/lib/a.jar"\n');
      for (const name of ["a", "z"]) write(`boot/BOOT-INF/lib/${name}.jar`);
      cpSync(at("classes/shop"), at("boot/BOOT-INF/classes/shop"), { recursive: true });
      packJar(at("boot"), at("boot.jar"));
      const { commandLine, classPath } = programOfJar(at("boot.jar"));
      expect(classPath.map((one) => basename(one))).toEqual(["application.jar", "z.jar", "a.jar"]);
      expect(java(commandLine)).toBe("hello");
    });

    it("expects a service to load its own classes and those of Kafka and database clients", () => {
      const own = ["shop/Main", "shop/orders/Repository", "com/library/Unrelated"];
      const clients = ["org/postgresql/Driver", "org/apache/kafka/clients/Metadata"];
      for (const name of own) write(`own/${name}.class`);
      for (const name of [...clients, "org/apache/kafka/shaded/Large"])
        write(`clients/${name}.class`);
      for (const name of ["own", "clients"]) packJar(at(name), at(`${name}.jar`));
      const classPath = [at("own.jar"), at("clients.jar"), write("empty.jar")];
      expect(lateClasses(classPath, ["java/lang/Object", "shop/Main"])).toEqual([
        "org/apache/kafka/clients/Metadata",
        "org/postgresql/Driver",
        "shop/orders/Repository",
      ]);
    });

    it("rejects a jar without a main class", () => {
      packJar(at("classes"), at("library.jar"));
      expect(() => programOfJar(at("library.jar"))).toThrow("its manifest has no Main-Class");
    });

    it("builds a project when its sources change, and finds its main class", () => {
      const classes = at("project/target/classes");
      cpSync(at("classes/shop"), join(classes, "shop"), { recursive: true });
      const compile = vi.fn(() => ({ classPath: [classes], main: "" }));
      const tool: BuildTool = { files: [], rootOf: (project) => project, compile };
      const program = () => programOfProject(at("project"), tool);
      expect(java(program().commandLine)).toBe("hello");
      for (const path of ["orders.yaml", "src/test/java/A.java"]) write(`project/${path}`);
      program();
      expect(compile).toHaveBeenCalledTimes(1);
      write("project/src/main/resources/store/application.yaml");
      cpSync(at("classes"), classes, { recursive: true });
      expect(program).toThrow("Expectations, shop.Hello each have a main method");
    });

    it("notices a new release of a project's library without building the project again", () => {
      const classes = at("user/target/classes");
      cpSync(at("classes/shop"), join(classes, "shop"), { recursive: true });
      const library = write("repository/events-SNAPSHOT.jar", "first");
      const compile = vi.fn(() => ({ classPath: [classes, library], main: "" }));
      const tool: BuildTool = { files: [], rootOf: (project) => project, compile };
      programOfProject(at("user"), tool);
      const before = stampsOfProject(at("user"), tool);
      expect(stampsOfProject(at("user"), tool)).toEqual(before);
      write("repository/events-SNAPSHOT.jar", "second");
      expect(stampsOfProject(at("user"), tool)).not.toEqual(before);
      expect(compile).toHaveBeenCalledTimes(1);
    });

    it("notices a changed resource on an argument file's class path", () => {
      write("compiled/application.properties", "acks=1");
      const file = write("compiled.args", "-cp compiled shop.Hello");
      const before = stampsOfJava(file);
      write("compiled/application.properties", "acks=all");
      expect(stampsOfJava(file)).not.toEqual(before);
    });

    it("lets a Java test assert on trials", () => {
      const command = `-Dkafkatrial.command=${join(import.meta.dirname, "../../../bin/trial.js")}`;
      expect(java([command, "-cp", "classes", "Expectations"]).split("\n")).toEqual([
        "met",
        expect.stringContaining("AssertionError: expected some seed to violate lost-write"),
        expect.stringMatching(
          /AssertionError: expected no record to be lost .*run jepsen-2013 --seed 1/,
        ),
        expect.stringMatching(/IllegalStateException: .*missing.yaml: no such scenario file/),
      ]);
    });
  },
);
