package io.sampo.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CaseTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DefaultCaseLabelTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.type.DeclaredType;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/**
 * Checks that switches over our sealed types and enums list every case, because a {@code default}
 * would hide a case added later.
 */
class ExhaustiveSwitchTest {
  /** Selects the few files that are worth compiling. */
  private static final Pattern DEFAULT_LABEL = Pattern.compile("\\bdefault\\s*(->|:|/)");

  @Test
  void noSwitchOverOurTypesHasADefault() throws IOException {
    var candidates =
        Sources.ofProduct().stream()
            .filter(file -> DEFAULT_LABEL.matcher(Sources.read(file)).find())
            .toList();
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, null)) {
      var task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  diagnostics,
                  List.of(
                      "-proc:none",
                      "--add-modules",
                      "jdk.incubator.vector",
                      "-classpath",
                      System.getProperty("java.class.path")),
                  null,
                  files.getJavaFileObjectsFromPaths(candidates));
      var units = task.parse();
      task.analyze();
      assertThat(diagnostics.getDiagnostics())
          .noneMatch(one -> one.getKind() == Diagnostic.Kind.ERROR);
      var found = new ArrayList<String>();
      for (var unit : units) {
        new Scanner(Trees.instance(task), unit, found).scan(unit, null);
      }
      assertThat(found).as("a default over a closed type of ours").isEmpty();
    }
  }

  private static final class Scanner extends TreePathScanner<Void, Void> {
    private final Trees trees;
    private final CompilationUnitTree unit;
    private final List<String> found;

    Scanner(Trees trees, CompilationUnitTree unit, List<String> found) {
      this.trees = trees;
      this.unit = unit;
      this.found = found;
    }

    @Override
    public Void visitSwitch(SwitchTree tree, Void nothing) {
      look(tree.getExpression(), tree.getCases());
      return super.visitSwitch(tree, nothing);
    }

    @Override
    public Void visitSwitchExpression(SwitchExpressionTree tree, Void nothing) {
      look(tree.getExpression(), tree.getCases());
      return super.visitSwitchExpression(tree, nothing);
    }

    private void look(ExpressionTree selector, List<? extends CaseTree> cases) {
      for (var one : cases) {
        if (one.getLabels().stream().anyMatch(DefaultCaseLabelTree.class::isInstance)
            && isClosedTypeOfOurs(selector)) {
          var line =
              unit.getLineMap()
                  .getLineNumber(trees.getSourcePositions().getStartPosition(unit, one));
          found.add(unit.getSourceFile().getName() + ":" + line);
        }
      }
    }

    private boolean isClosedTypeOfOurs(ExpressionTree selector) {
      var type = trees.getTypeMirror(com.sun.source.util.TreePath.getPath(unit, selector));
      if (!(type instanceof DeclaredType declared)) {
        return false;
      }
      var element = declared.asElement();
      return element.toString().startsWith("io.sampo.")
          && (element.getKind() == ElementKind.ENUM
              || element.getModifiers().contains(Modifier.SEALED));
    }
  }
}
